package io.fluxkeeper.server.zookeeper.compared;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.zookeeper.RawZooKeeper;
import io.fluxkeeper.server.zookeeper.compared.TakeOverSite.Port;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes over from real ZooKeeper servers. {@link TakingOver} has the longer runs. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TakeOverIT {
    private static final int SESSION_MILLIS = 100_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void threeServersKeepTheirSessionsAndWrites() throws Exception {
        try (TakeOverSite site = new TakeOverSite(directory, 1, 2, 200)) {
            site.zooKeeperOptions.addAll(List.of("-Dzookeeper.snapCount=200", "-Dzookeeper.preAllocSize=64"));
            site.startZooKeepers();
            try (ZooKeeper negative = site.connect(SESSION_MILLIS, 200);
                    TakeOverWriter pinned = new TakeOverWriter(negative);
                    TakeOverWriter roaming = new TakeOverWriter(site.connect(SESSION_MILLIS))) {
                assertThat(negative.getSessionId()).isNegative();
                site.startPeers();
                assertThat(Launcher.java("-XX:TieredStopAtLevel=1")
                                .main(
                                        "io.fluxkeeper.client.cli.Main",
                                        "status",
                                        "--connect",
                                        site.addresses(Port.NATIVE))
                                .run()
                                .output())
                        .contains(
                                TakeOverSite.READY,
                                "lag ",
                                "digest matches",
                                "expected pause",
                                "shortest session timeout 100.0 s");

                site.killZooKeeper(200); // the others go on, so its files fall behind
                site.awaitLog(200, "stop ZooKeeper servers [1, 2]");
                roaming.awaitProgress();
                assertThat(site.fence(200)).doesNotExist();

                site.stopZooKeepers();
                site.awaitLogs(TakeOverSite.COMPLETE);
                roaming.assertNothingLost();
                pinned.assertNothingLost();

                site.emptyPeer(200);
                assertFenced(site, 200);
                site.startPeer(200);
                TakeOverSite.awaitConnected(negative);
                assertThat(negative.getEphemerals()).hasSize(1);
            }
        }
    }

    @Test
    void aSingleServerIsTakenOverOnlyWhenThatIsSafe() throws Exception {
        try (TakeOverSite site = new TakeOverSite(directory, 1)) {
            site.startZooKeepers();
            assertRefused(site.startPeer(1, "--zookeeper-port=0"), "must be as in ZooKeeper");
            ZooKeeper closed = site.connect(SESSION_MILLIS);
            closed.close();
            try (ZooKeeper client = site.connect(SESSION_MILLIS);
                    TakeOverWriter writer = new TakeOverWriter(client)) {
                client.create("/zookeeper/users", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                Files.writeString(
                        site.file(1, "peer.yaml"),
                        "\naudit: on\njournal:\n  directory: " + site.file(1, "journal"),
                        StandardOpenOption.APPEND);
                site.startPeer(1);
                site.awaitLogs("/zookeeper/users: the path is reserved");
                client.delete("/zookeeper/users", -1);
                site.awaitLogs(TakeOverSite.READY);
                try (RawZooKeeper abandoned = new RawZooKeeper(site.address(Port.PLAIN, 1))) {
                    abandoned.connect(6_000);
                }

                site.stopZooKeepers();
                site.awaitLogs(TakeOverSite.COMPLETE);
                assertThat(site.word(1, "dump")).contains("\t6000ms");
                writer.assertNothingLost();
                assertExpired(site, closed.getSessionId(), closed.getSessionPasswd());
                assertExpired(site, client.getSessionId(), new byte[16]);
                await().atMost(TakeOverSite.PATIENCE)
                        .until(() -> site.word(1, "dump").contains("Global Sessions(1)"));

                site.peer(1).kill();
                assertFenced(site, 1);
                // After a reboot, a fenced server holds the port while it loads its tree.
                try (ServerSocket loading = new ServerSocket()) {
                    loading.bind(new InetSocketAddress("127.0.0.1", site.port(Port.PLAIN, 1)));
                    site.startPeer(1);
                    site.awaitLogs("Retrying; stop and disable ZooKeeper's service");
                }
                TakeOverSite.awaitConnected(client);
            }
            site.peer(1).kill();
            Files.delete(site.fence(1));
            assertRefused(site.startPeer(1), "ZooKeeper is not fenced");
            site.goBack();
        }
    }

    static void assertFenced(TakeOverSite site, int id) {
        ChildProcess zooKeeper = site.startZooKeeper(id);
        assertThat(zooKeeper.awaitExit()).isNotZero();
        assertThat(zooKeeper.output()).contains(site.fence(id) + " has invalid magic number");
    }

    private static void assertRefused(ChildProcess peer, String reason) {
        assertThat(peer.awaitExit()).isEqualTo(Main.CANNOT_START);
        assertThat(peer.output()).contains(reason);
    }

    private static void assertExpired(TakeOverSite site, long session, byte[] password) throws Exception {
        try (ZooKeeper client =
                new ZooKeeper(site.addresses(Port.PLAIN), SESSION_MILLIS, event -> {}, session, password)) {
            assertThatThrownBy(() -> client.exists("/", false))
                    .isInstanceOf(KeeperException.SessionExpiredException.class);
        }
    }
}
