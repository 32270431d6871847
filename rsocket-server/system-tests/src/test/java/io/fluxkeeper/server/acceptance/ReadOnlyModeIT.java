package io.fluxkeeper.server.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.server.operator.CommandLines;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three peers die, and the third serves ZooKeeper's client and the command line in read-only mode. */
@Tag("slow")
class ReadOnlyModeIT extends Installation {
    private final List<Integer> zooKeeperPorts = new ArrayList<>();

    @Test
    @ChecksKeys("readOnlyMode")
    void aPeerWithoutAQuorumServesThoseWhoAskAndConfirmsNoLock() throws Exception {
        List<LaunchedPeer> peers = startThree(peer -> {
            zooKeeperPorts.add(port());
            peer.set("readOnlyMode", true)
                    .set("replica.readWait", "2s")
                    .set("zookeeper.clientPort", zooKeeperPorts.get(zooKeeperPorts.size() - 1));
        });
        String address = "127.0.0.1:" + zooKeeperPorts.get(0);
        CommandLines shell = new CommandLines(peers.get(0).address());
        List<KeeperState> ofHolder = new CopyOnWriteArrayList<>();
        List<KeeperState> ofOrdinary = new CopyOnWriteArrayList<>();
        try (ZooKeeper reader = new ZooKeeper(address, 40_000, event -> {}, true);
                ZooKeeper holder = new ZooKeeper(address, 40_000, event -> ofHolder.add(event.getState()), true);
                ZooKeeper ordinary = new ZooKeeper(address, 40_000, event -> ofOrdinary.add(event.getState()))) {
            reader.create("/config", "blue".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            holder.create("/lock", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            ordinary.exists("/lock", false);
            long session = reader.getSessionId();
            assertThat(shell.run("get", "--allow-stale", "/config")).isEqualTo(new CommandLines.Run(0, "blue\n", ""));

            peers.subList(1, 3).forEach(LaunchedPeer::kill);
            await().until(() -> reader.getState() == ZooKeeper.States.CONNECTEDREADONLY);

            checkReadsAndWrites(reader);
            assertThat(exchange("isro", zooKeeperPorts.get(0))).isEqualTo("ro");
            assertThat(exchange("srvr", zooKeeperPorts.get(0))).contains("READ-ONLY mode", "Mode: read-only");
            assertThat(peers.get(0).log()).contains("read-only mode has begun");
            checkCommandLine(shell);
            try (ZooKeeper newcomer = new ZooKeeper(address, 40_000, event -> {}, true)) {
                checkReadsAndWrites(newcomer);

                peers.get(1).launch();
                await().until(() -> newcomer.getState() == ZooKeeper.States.CONNECTED);
                newcomer.setData("/config", "green".getBytes(UTF_8), -1);
            }
            await().until(() -> reader.getState() == ZooKeeper.States.CONNECTED
                    && holder.getState().isConnected());
            assertThat(reader.getSessionId()).isEqualTo(session);
            assertThat(ofHolder).contains(KeeperState.Disconnected).doesNotContain(KeeperState.ConnectedReadOnly);
            assertThat(ofOrdinary).doesNotContain(KeeperState.ConnectedReadOnly);
            assertThat(shell.run("get", "--allow-stale", "/config")).isEqualTo(new CommandLines.Run(0, "green\n", ""));
        }
    }

    private static void checkReadsAndWrites(ZooKeeper client) throws Exception {
        assertThat(client.getData("/config", false, null)).asString(UTF_8).isEqualTo("blue");
        assertThat(client.getChildren("/", false)).contains("config");
        assertThatThrownBy(() -> client.setData("/config", null, -1))
                .isInstanceOf(KeeperException.NotReadOnlyException.class);
        assertThatThrownBy(() -> client.multi(List.of(Op.delete("/config", -1))))
                .isInstanceOf(KeeperException.NotReadOnlyException.class);
        assertThatThrownBy(() -> client.sync("/")).isInstanceOf(KeeperException.NotReadOnlyException.class);
    }

    private static void checkCommandLine(CommandLines shell) {
        CommandLines.Run value = shell.run("get", "--allow-stale", "/config");
        assertThat(value.out()).isEqualTo("blue\n");
        assertThat(value.err()).contains("stale: read from a peer without a quorum");
        assertThat(shell.run("--json", "stat", "--allow-stale", "/config").out())
                .contains("\"stale\":true");
        assertThat(shell.run("ls", "-R", "--allow-stale", "/").out()).contains("/config\n", "/zookeeper/quota\n");
        assertThat(shell.run("--timeout", "3s", "get", "/config").code()).isNotZero();
    }
}
