package io.fluxkeeper.server.admin;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.tls.PortTls;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;

@Tag("slow")
class AdminListenerTest {
    private static final int REQUESTS = 50;

    @Test
    void anAnsweredRequestLeavesNoTimerThatKeepsItInMemory() throws Exception {
        LoopResources loops = LoopResources.create("admin", 1, true);
        AdminListener listener = new AdminListener(new HealthState(), new PrometheusExporter(null), loops, PortTls.OFF);
        DisposableServer server = Objects.requireNonNull(
                listener.start(new InetSocketAddress("127.0.0.1", 0)).block(SOON));
        try (Socket socket = new Socket("127.0.0.1", server.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream()
                    .write("GET /none HTTP/1.1\r\nHost: a\r\n\r\n"
                            .repeat(REQUESTS)
                            .getBytes(US_ASCII));
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            assertThat(in.lines()
                            .filter(line -> line.contains("HTTP/1.1"))
                            .limit(REQUESTS)
                            .count())
                    .isEqualTo(REQUESTS);

            assertThat(timers(server.channel().eventLoop()))
                    .as("timers, of which one is the connection's idle timeout")
                    .isLessThanOrEqualTo(1);
        } finally {
            server.disposeNow();
            loops.disposeLater(Duration.ZERO, SOON).block(SOON);
        }
    }

    /** Netty has no public count of scheduled tasks. */
    private static int timers(EventLoop loop) throws Exception {
        Field queue = AbstractScheduledEventExecutor.class.getDeclaredField("scheduledTaskQueue");
        queue.setAccessible(true);
        return loop.submit(() -> ((Collection<?>) queue.get(loop)).size()).get();
    }
}
