package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.leak.NestedRun;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the extensions that fail a class which leaves a client open. */
class ClientLeaksTest {
    private static FluxkeeperServer server;
    private static FluxkeeperClient connected;
    private static ZooKeeper zooKeeper;

    @BeforeAll
    static void start() {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
    }

    @AfterAll
    static void stop() {
        server.stop().block(SOON);
    }

    private static FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().addresses(server.clientAddress().toString());
    }

    static class Leaking {
        @Test
        void connects() {
            connected = builder().connect().block(SOON);
        }

        @Test
        void startsInTheBackground() {
            FluxkeeperClient _ = builder().start();
        }

        @Test
        void closesThroughAView() {
            builder().connect().block(SOON).withoutRoot().close().block(SOON);
        }
    }

    static class LeakingZooKeeper {
        @Test
        void connects() throws IOException {
            zooKeeper = new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 60_000, event -> {});
        }
    }

    @Test
    void openClientsFailTheirClassAndAreClosed() {
        assertThat(NestedRun.failuresOf(Leaking.class)).containsExactly("""
                Leaking has left open:
                a FluxkeeperClient from connects
                a FluxkeeperClient from startsInTheBackground""");
        assertThat(connected.closing().toFuture()).isCompleted();
    }

    @Test
    void anOpenZooKeeperClientFailsItsClass() throws InterruptedException {
        var failures = NestedRun.failuresOf(LeakingZooKeeper.class);
        zooKeeper.close();

        assertThat(failures).singleElement().asString().contains("LeakingZooKeeper", "a ZooKeeper client");
    }
}
