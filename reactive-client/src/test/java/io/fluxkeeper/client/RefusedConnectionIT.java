package io.fluxkeeper.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.transport.netty.server.CloseableChannel;
import io.rsocket.transport.netty.server.TcpServerTransport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableChannel;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/** A client that can never connect fails immediately with the reason, instead of waiting for its timeout. */
class RefusedConnectionIT {

    private static CompletableFuture<FluxkeeperClient> connect(String... addresses) {
        return FluxkeeperClient.builder()
                .addresses(addresses)
                .requestTimeout(SOON.multipliedBy(2))
                .connectTimeout(SOON.multipliedBy(2))
                .connect()
                .toFuture();
    }

    @Test
    void rejectedSetupFailsConnectWithThePeersMessage() {
        CloseableChannel peer = refusing();
        String address = "127.0.0.1:" + peer.address().getPort();
        assertThat(connect(address))
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotReachableException.class)
                .withMessage("no peer of [" + address
                        + "] accepts this client; last error: the peer rejected the connection:"
                        + " the keep-alive interval is 500..60000 ms, not 100")
                .withCauseInstanceOf(RejectedSetupException.class);
        peer.dispose();
    }

    @Test
    void protocolMismatchFailsConnectAndIsReported() {
        DisposableServer web = TcpServer.create()
                .host("127.0.0.1")
                .handle((in, out) -> out.sendString(Mono.just("HTTP/1.1 400 Bad Request\r\n\r\n")))
                .bindNow();
        String address = "127.0.0.1:" + web.port();
        assertThat(connect(address))
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotReachableException.class)
                .withMessage("no peer of [" + address
                        + "] accepts this client; last error: the server speaks another protocol;"
                        + " check that this is the client port");
        web.disposeNow();
    }

    /**
     * Simulates a port forward with no backend. The client tries the next address immediately, without waiting for
     * {@code connectTimeout}.
     */
    @Test
    void silentlyClosedConnectionFailsOverImmediately() {
        DisposableServer forwarder = TcpServer.create()
                .host("127.0.0.1")
                .doOnConnection(DisposableChannel::dispose)
                .bindNow();
        ManualTimer timer = new ManualTimer();
        Disposable connecting = FluxkeeperClient.builder()
                .addresses("127.0.0.1:" + forwarder.port())
                .retryDelay(Duration.ofSeconds(1), Duration.ofSeconds(1))
                .random(new ClientFixture.NoChance())
                .timer(timer)
                .connect()
                .subscribe();
        timer.fire(Duration.ofSeconds(1));
        timer.fire(Duration.ofSeconds(1));
        connecting.dispose();
        forwarder.disposeNow();
    }

    @Test
    void connectSucceedsIfAnyPeerAccepts() {
        CloseableChannel peer = refusing();
        try (ClientFixture scene = new ClientFixture(1)) {
            CompletableFuture<FluxkeeperClient> connecting = scene.builder()
                    .addresses("127.0.0.1:" + peer.address().getPort())
                    .connect()
                    .toFuture();
            scene.server
                    .expect(io.fluxkeeper.core.protocol.ClientRequest.OpenSession.class)
                    .reply(ClientFixture.opened(ClientFixture.zxid(1), 0, 10));
            ClientFixture.get(connecting);
        }
        peer.dispose();
    }

    private static CloseableChannel refusing() {
        return RSocketServer.create((setup, sending) ->
                        Mono.error(new RejectedSetupException("the keep-alive interval is 500..60000 ms, not 100")))
                .bindNow(TcpServerTransport.create("127.0.0.1", 0));
    }
}
