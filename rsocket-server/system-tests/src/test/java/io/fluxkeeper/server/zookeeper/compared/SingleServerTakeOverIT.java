package io.fluxkeeper.server.zookeeper.compared;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.zookeeper.RawZooKeeper;
import io.fluxkeeper.server.zookeeper.compared.TakeOverSite.Port;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes over from one real ZooKeeper server. It is apart from {@link TakeOverIT}, so that the two run in parallel. */
class SingleServerTakeOverIT {
    private static final int SESSION_MILLIS = 100_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aSingleServerIsTakenOverOnlyWhenThatIsSafe() throws Exception {
        try (TakeOverSite site = new TakeOverSite(directory, 1)) {
            site.startZooKeepers();
            assertRefused(site.startPeer(1, "--zookeeper-port=0"), "must be as in ZooKeeper");
            assertThat(site.startPeer(1, "--dry-run").awaitExit()).isZero();
            ZooKeeper closed = site.connect(SESSION_MILLIS);
            closed.close();
            try (ZooKeeper client = site.connect(SESSION_MILLIS);
                    TakeOverWriter writer = new TakeOverWriter(client)) {
                client.create("/zookeeper/users", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                Files.writeString(
                        site.file(1, "peer.yaml"),
                        "\naudit: on\njournal:\n  directory: " + site.file(1, "journal"),
                        StandardOpenOption.APPEND);
                ChildProcess failing = site.startPeer(1, "--dry-run", "--json");
                assertThat(failing.awaitExit()).isEqualTo(1);
                assertThat(failing.output()).contains("{\"name\":\"znodes\",\"result\":\"fail\"");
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
                await().until(() -> site.word(1, "dump").contains("Global Sessions(1)"));

                site.peer(1).kill();
                TakeOverIT.assertFenced(site, 1);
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
