package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ZooKeeper's own client when the leader that it is connected to dies. */
@Tag("slow")
class ZooKeeperFailOverTest {

    @Test
    void sessionEphemeralsAndWatchesSurviveFailover() throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3, peer -> peer.set(ConfigKey.ZOOKEEPER_PORT, "0"))
                .block(SOON);
        ensemble.ready().block(SOON);
        PeerId leader = ensemble.leader().orElseThrow();
        List<PeerId> others =
                ensemble.peers().stream().filter(peer -> !peer.equals(leader)).toList();
        String all = addresses(ensemble, ensemble.peers());
        List<String> events = Collections.synchronizedList(new ArrayList<>());
        List<Watcher.Event.KeeperState> states = Collections.synchronizedList(new ArrayList<>());
        // At first, the client can reach only the leader.
        ZooKeeper client =
                new ZooKeeper(addresses(ensemble, List.of(leader)), 20_000, event -> states.add(event.getState()));
        try {
            await().until(() -> states.contains(Watcher.Event.KeeperState.SyncConnected));
            long session = client.getSessionId();
            client.create("/e", bytes("mine"), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            client.create("/w", bytes("0"), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Watcher note = (WatchedEvent event) -> events.add(event.getType() + " " + event.getPath());
            client.getData("/w", note, null);
            client.exists("/later", note);

            String atLeader = addresses(ensemble, List.of(leader));
            await().untilAsserted(() -> assertThat(RawZooKeeper.word(atLeader, "mntr", false))
                    .contains("zk_server_state\tleader\n", "zk_synced_followers\t2\n"));
            assertThat(RawZooKeeper.word(addresses(ensemble, others).split(",")[0], "mntr", false))
                    .as("a session that is attached elsewhere")
                    .contains("zk_server_state\tfollower\n", "zk_global_sessions\t1\n")
                    .doesNotContain("zk_synced_followers");

            client.updateServerList(all);
            ensemble.kill(leader).block(SOON);
            try (ZooKeeper other = new ZooKeeper(addresses(ensemble, others), 20_000, event -> {})) {
                retrying(() -> other.setData("/w", bytes("1"), -1));
                retrying(() -> other.exists("/later", false) != null
                        ? null
                        : other.create("/later", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                await().untilAsserted(() -> assertThat(events).contains("NodeDataChanged /w", "NodeCreated /later"));
                assertThat(retrying(() -> other.exists("/e", false)).getEphemeralOwner())
                        .isEqualTo(session);
            }
            assertThat(client.getSessionId()).isEqualTo(session);
            assertThat(retrying(() -> client.getData("/w", false, null))).isEqualTo(bytes("1"));
            assertThat(states).doesNotContain(Watcher.Event.KeeperState.Expired);
        } finally {
            client.close();
            ensemble.close().block(SOON);
        }
    }

    private interface Call<T> {
        T call() throws KeeperException, InterruptedException;
    }

    /** Retries as every ZooKeeper application must, because a connection loss leaves the outcome unknown. */
    private static <T> T retrying(Call<T> call) throws Exception {
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            try {
                return call.call();
            } catch (KeeperException.ConnectionLossException lost) {
                if (System.nanoTime() > end) {
                    throw lost;
                }
            }
        }
    }

    private static String addresses(EmbeddedEnsemble ensemble, List<PeerId> peers) {
        return peers.stream()
                .map(peer -> ensemble.peer(peer)
                        .flatMap(FluxkeeperServer::zooKeeperAddress)
                        .orElseThrow()
                        .toString())
                .collect(Collectors.joining(","));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
