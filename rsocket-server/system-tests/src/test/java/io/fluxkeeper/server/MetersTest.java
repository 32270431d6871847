package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;

/** Tests the metrics that a real peer registers for itself and its clients. */
class MetersTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @TempDir
    Path directory;

    @Test
    void restartedPeerRegistersFreshMeters() {
        for (int start = 1; start <= 2; start++) {
            FluxkeeperServer server = FluxkeeperServer.builder()
                    .meterRegistry(registry)
                    .dataDirectory(directory)
                    .start()
                    .block(SOON);
            server.ready().block(SOON);
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(server.clientAddress().toString())
                    .connect()
                    .block(SOON);
            Disposable watch = client.watch(WatchSpec.znode("/a" + start)).subscribe();
            await().until(() -> gauge("fluxkeeper.client.subscriptions") == 1);

            client.raw().create("/a" + start, null).block(SOON);

            assertThat(gauge("fluxkeeper.client.connections")).isEqualTo(1);
            assertThat(gauge("fluxkeeper.serving")).isEqualTo(1);
            assertThat(gauge("fluxkeeper.znodes")).isEqualTo(ZnodeTree.BUILT_IN.size() + start);
            assertThat(gauge("fluxkeeper.tree.bytes")).isPositive();
            await().untilAsserted(() -> assertThat(registry.get("fluxkeeper.client.watch.items")
                            .tag("peer", "1")
                            .counter()
                            .count())
                    .as("Started and one change")
                    .isGreaterThanOrEqualTo(2));
            watch.dispose();
            client.close().block(SOON);
            server.stop().block(SOON);
            assertThat(registry.getMeters()).isEmpty();
        }
    }

    private double gauge(String name) {
        return registry.get(name).tag("peer", "1").gauge().value();
    }
}
