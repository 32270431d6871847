package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that ZooKeeper's monitoring tools can tell voters from observers. */
@Tag("slow")
class ObserverStatsTest {

    @Test
    void observerDoesNotHideADeadVoter() throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        4, peer -> peer.set(ConfigKey.ZOOKEEPER_PORT, "0").set(ConfigKey.ZOOKEEPER_ADVERTISED, "auto"))
                .block(SOON);
        try {
            ensemble.ready().block(SOON);
            PeerId observer = new PeerId(4);
            demote(ensemble, observer);
            awaitLeaderStats(ensemble, "zk_quorum_size\t3", "zk_synced_followers\t2", "zk_synced_observers\t1");
            ensemble.restart(observer).block(SOON); // updates /zookeeper/config at once
            await().untilAsserted(() -> {
                assertThat(word(ensemble, observer, "srvr")).contains("Mode: observer");
                assertThat(word(ensemble, observer, "mntr")).contains("zk_server_state\tobserver", "zk_quorum_size\t3");
            });
            try (ZooKeeper client = new ZooKeeper(address(ensemble, observer), 20_000, event -> {})) {
                await().ignoreExceptionsInstanceOf(KeeperException.ConnectionLossException.class)
                        .untilAsserted(() -> assertThat(client.getConfig(false, null))
                                .asString(StandardCharsets.UTF_8)
                                .containsPattern("server.4=.*:observer;")
                                .containsOnlyOnce("observer"));
            }

            ensemble.kill(new PeerId(1)).block(SOON);

            awaitLeaderStats(
                    ensemble,
                    "zk_quorum_size\t3",
                    "zk_learners\t2",
                    "zk_synced_followers\t1",
                    "zk_synced_observers\t1",
                    "zk_synced_non_voting_followers\t0",
                    "zk_pending_syncs\t0");
        } finally {
            ensemble.close().block(SOON);
        }
    }

    private static void demote(EmbeddedEnsemble ensemble, PeerId peer) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(ensemble.addresses().get(0).toString())
                .connect()
                .block(SOON);
        try {

            String address = client.admin()
                    .members()
                    .list()
                    .block(SOON)
                    .members()
                    .get(peer.value() - 1)
                    .address();
            client.admin()
                    .members()
                    .change(Map.of(peer.value(), address + ":observer"))
                    .block(SOON);
        } finally {
            client.close().block(SOON);
        }
    }

    private static void awaitLeaderStats(EmbeddedEnsemble ensemble, String... lines) {
        await().ignoreException(NoSuchElementException.class)
                .untilAsserted(() -> assertThat(word(ensemble, ensemble.leader().orElseThrow(), "mntr"))
                        .contains(lines));
    }

    private static List<String> word(EmbeddedEnsemble ensemble, PeerId peer, String word) throws IOException {
        return RawZooKeeper.word(address(ensemble, peer), word, false).lines().toList();
    }

    private static String address(EmbeddedEnsemble ensemble, PeerId peer) {
        return ensemble.peer(peer)
                .orElseThrow()
                .zooKeeperAddress()
                .orElseThrow()
                .toString();
    }
}
