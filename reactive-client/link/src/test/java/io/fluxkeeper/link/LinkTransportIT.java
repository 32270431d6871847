package io.fluxkeeper.link;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.loopback.SilentAddress;
import io.netty.channel.EventLoop;
import io.rsocket.DuplexConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** Tests connecting to a host with several addresses, some of which are unreachable. */
class LinkTransportIT {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final LoopResources loops = LoopResources.create("test-dial", 1, true);
    private final EventLoop loop = loops.onClient(true).next();
    private final SilentAddress silent = new SilentAddress();
    private ServerSocket alive;

    @BeforeEach
    void listen() throws IOException {
        alive = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    }

    @AfterEach
    void close() throws IOException {
        alive.close();
        silent.close();
        loops.disposeLater(Duration.ZERO, SOON).block(SOON);
    }

    private Mono<DuplexConnection> connectTo(InetSocketAddress... addresses) {
        return new LinkTransport(
                        InetSocketAddress.createUnresolved("a-host", 7400),
                        host -> Mono.just(List.of(addresses)),
                        loop,
                        new SingleLoopResources(loops, loop),
                        LONG,
                        1 << 20,
                        new KeepAlive(LONG, LONG),
                        new LiveConnection.Listener() {})
                .connect();
    }

    private InetSocketAddress alive() {
        return new InetSocketAddress(alive.getInetAddress(), alive.getLocalPort());
    }

    private InetSocketAddress silent() {
        return new InetSocketAddress("127.0.0.1", silent.port());
    }

    private InetSocketAddress refusing() throws IOException {
        try (ServerSocket gone = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return new InetSocketAddress(gone.getInetAddress(), gone.getLocalPort());
        }
    }

    @Test
    void theSecondAddressIsReachedWhileTheFirstIsSilent() {
        DuplexConnection connection = connectTo(silent(), alive()).block(SOON);
        assertThat(connection.remoteAddress()).isEqualTo(alive());
        connection.dispose();
    }

    @Test
    void theSecondAddressIsReachedWhenTheFirstRefuses() throws IOException {
        DuplexConnection connection = connectTo(refusing(), alive()).block(SOON);
        assertThat(connection.remoteAddress()).isEqualTo(alive());
        connection.dispose();
    }

    @Test
    void reportsTheConnectErrorWhenAllAddressesFail() throws IOException {
        assertThatThrownBy(() -> connectTo(refusing(), refusing()).block(SOON))
                .cause()
                .isInstanceOf(ConnectException.class);
    }
}
