package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests container znodes with ZooKeeper's client on a real peer. */
class ContainerTest {
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    @Test
    void containerIsDeletedAfterItsLastChildAndTriggersWatches(@TempDir Path directory) throws Exception {
        FluxkeeperServer server = FluxkeeperServer.builder()
                .dataDirectory(directory)
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        FluxkeeperClient settings = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        settings.admin().changeSettings(Map.of("containerCheckMillis", 100L)).block(SOON);
        String address = server.zooKeeperAddress().orElseThrow().toString();
        try (ZooKeeper client = new ZooKeeper(address, 10_000, event -> {})) {
            CountDownLatch deleted = new CountDownLatch(1);
            client.create("/unused", null, OPEN, CreateMode.CONTAINER);
            client.create("/locks", null, OPEN, CreateMode.CONTAINER);
            client.create("/locks/one", null, OPEN, CreateMode.EPHEMERAL);
            assertThat(client.exists("/locks", event -> {
                                if (event.getType() == EventType.NodeDeleted) {
                                    deleted.countDown();
                                }
                            })
                            .getNumChildren())
                    .isEqualTo(1);

            client.delete("/locks/one", -1);

            assertThat(deleted.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(client.exists("/locks", false)).isNull();
            assertThat(client.exists("/unused", false)).isNotNull();
        } finally {
            settings.close().block(SOON);
            server.stop().block(SOON);
        }
    }
}
