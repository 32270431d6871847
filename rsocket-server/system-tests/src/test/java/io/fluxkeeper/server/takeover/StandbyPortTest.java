package io.fluxkeeper.server.takeover;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class StandbyPortTest {
    /** Longer than the three seconds for which Reactor Netty waits by default. */
    private static final Duration STALL = Duration.ofSeconds(4);

    @Test
    void closingOutlastsAStalledEventLoop() throws IOException {
        List<Integer> ports = TestPorts.take(1);
        try {
            StandbyPort port = new StandbyPort(
                    ServerConfig.of(new ConfigText().set(ConfigKey.DATA, "unused")),
                    "clients",
                    new HostPort("127.0.0.1", ports.get(0)),
                    channel -> {},
                    connection -> Mono.empty());
            port.loops().onServerSelect(true).execute(StandbyPortTest::stall);

            port.close();

            assertThatCode(() -> new ServerSocket(ports.get(0), 0, InetAddress.getByName("127.0.0.1")).close())
                    .doesNotThrowAnyException();
        } finally {
            TestPorts.giveBack(ports);
        }
    }

    private static void stall() {
        long start = System.nanoTime();
        while (System.nanoTime() - start < STALL.toNanos()) {
            // BlockHound forbids every other way of waiting on an event loop.
        }
    }
}
