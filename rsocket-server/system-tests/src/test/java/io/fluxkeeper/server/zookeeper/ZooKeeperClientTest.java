package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests ZooKeeper's own client against a single peer. */
class ZooKeeperClientTest {
    private static final List<org.apache.zookeeper.data.ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    @TempDir
    Path directory;

    private FluxkeeperServer server;
    private ZooKeeper client;
    private final BlockingQueue<String> events = new LinkedTransferQueue<>();

    @BeforeEach
    void start() throws Exception {
        server = FluxkeeperServer.builder()
                .dataDirectory(directory)
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        client = connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        server.stop().block(SOON);
    }

    private ZooKeeper connect() throws IOException, InterruptedException {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper opened = new ZooKeeper(address(), 10_000, event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        assertThat(connected.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return opened;
    }

    private String address() {
        return server.zooKeeperAddress().orElseThrow().toString();
    }

    /** A single watcher instance, so that the client notifies it once even if it is registered twice. */
    private final Watcher note = event -> events.add(event.getType() + " " + event.getPath());

    private String nextEvent() throws InterruptedException {
        return events.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void supportsTheBasicOperations() throws Exception {
        assertThat(client.create("/a", bytes("one"), OPEN, CreateMode.PERSISTENT))
                .isEqualTo("/a");
        Stat stat = new Stat();
        assertThat(client.getData("/a", false, stat)).isEqualTo(bytes("one"));
        assertThat(stat.getVersion()).isZero();
        assertThat(client.setData("/a", null, 0).getVersion()).isEqualTo(1);
        assertThat(client.getData("/a", false, stat)).isNull();
        assertThat(client.create("/a/s-", bytes(""), OPEN, CreateMode.EPHEMERAL_SEQUENTIAL))
                .isEqualTo("/a/s-0000000000");
        Stat created = new Stat();
        assertThat(client.create("/a/t", bytes("x"), OPEN, CreateMode.PERSISTENT, created))
                .isEqualTo("/a/t");
        assertThat(created.getDataLength()).isEqualTo(1);
        assertThat(client.exists("/a/s-0000000000", false).getEphemeralOwner()).isEqualTo(client.getSessionId());
        assertThat(client.getChildren("/a", false)).containsExactly("s-0000000000", "t");
        assertThat(client.getChildren("/a", false, stat)).hasSize(2);
        assertThat(stat.getNumChildren()).isEqualTo(2);
        client.delete("/a/t", 0);
        assertThat(client.exists("/a/t", false)).isNull();
    }

    @Test
    void returnsTheSameErrorsAsZooKeeper() throws Exception {
        assertThatThrownBy(() -> client.create("/", null, OPEN, CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.NodeExistsException.class);
        assertThatThrownBy(() -> client.getData("/none", true, null))
                .isInstanceOf(KeeperException.NoNodeException.class);
        client.create("/b", null, OPEN, CreateMode.PERSISTENT);
        assertThatThrownBy(() -> client.setData("/b", null, 4)).isInstanceOf(KeeperException.BadVersionException.class);
        client.create("/b/e", null, OPEN, CreateMode.EPHEMERAL);
        assertThatThrownBy(() -> client.delete("/b", -1)).isInstanceOf(KeeperException.NotEmptyException.class);
        assertThatThrownBy(() -> client.create("/b/e/f", null, OPEN, CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.NoChildrenForEphemeralsException.class);
    }

    @Test
    void multiReturnsAResultForEachOperation() throws Exception {
        List<OpResult> done = client.multi(List.of(
                Op.create("/m", bytes("1"), OPEN, CreateMode.PERSISTENT),
                Op.setData("/m", bytes("2"), 0),
                Op.check("/m", 1),
                Op.create("/m/n", null, OPEN, CreateMode.EPHEMERAL),
                Op.delete("/m/n", 0)));
        assertThat(done).hasSize(5);
        assertThat(((OpResult.CreateResult) done.get(0)).getPath()).isEqualTo("/m");
        assertThat(((OpResult.SetDataResult) done.get(1)).getStat().getVersion())
                .isEqualTo(1);

        assertThatThrownBy(() ->
                        client.multi(List.of(Op.setData("/m", bytes("3"), 1), Op.check("/m", 9), Op.delete("/m", -1))))
                .isInstanceOfSatisfying(
                        KeeperException.BadVersionException.class,
                        refused -> assertThat(refused.getResults())
                                .extracting(result -> ((OpResult.ErrorResult) result).getErr())
                                .containsExactly(0, -103, -2));
        assertThat(client.getData("/m", false, null)).isEqualTo(bytes("2"));
    }

    @Test
    void watchFiresOnceAndBeforeTheResponseThatShowsTheChange() throws Exception {
        assertThat(client.exists("/w", note)).isNull();
        client.create("/w", null, OPEN, CreateMode.PERSISTENT);
        assertThat(nextEvent()).isEqualTo("NodeCreated /w");
        client.getData("/w", note, null);
        client.getChildren("/w", note);
        client.setData("/w", bytes("x"), -1);
        assertThat(nextEvent()).isEqualTo("NodeDataChanged /w");
        client.setData("/w", bytes("y"), -1);
        client.create("/w/c", null, OPEN, CreateMode.PERSISTENT);
        assertThat(nextEvent()).isEqualTo("NodeChildrenChanged /w");
        client.getData("/w/c", note, null);
        client.getChildren("/w/c", note);
        client.delete("/w/c", -1);
        assertThat(nextEvent()).isEqualTo("NodeDeleted /w/c");
        assertThat(events).isEmpty();
    }

    /** The short requests make the read buffer shrink first. */
    @Test
    void readsALongRequestBehindManyShortOnes() throws Exception {
        for (int i = 0; i < 50; i++) {
            client.exists("/none", false);
        }
        byte[] data = new byte[100_000];
        client.create("/long", data, OPEN, CreateMode.PERSISTENT);
        assertThat(client.getData("/long", false, null)).isEqualTo(data);
    }

    @Test
    void answersAPipelineInItsOrder() throws Exception {
        client.create("/p", bytes("0"), OPEN, CreateMode.PERSISTENT);
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch all = new CountDownLatch(3 * 500);
        for (int i = 1; i <= 500; i++) {
            client.setData(
                    "/p",
                    bytes("" + i),
                    -1,
                    (code, path, context, stat) -> {
                        seen.add("set " + stat.getVersion());
                        all.countDown();
                    },
                    null);
            client.getData(
                    "/p",
                    false,
                    (code, path, context, data, stat) -> {
                        seen.add("get " + new String(data, StandardCharsets.UTF_8));
                        all.countDown();
                    },
                    null);
            client.sync(
                    "/p",
                    (code, path, context) -> {
                        seen.add("sync " + code);
                        all.countDown();
                    },
                    null);
        }
        assertThat(all.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        for (int i = 1; i <= 500; i++) {
            assertThat(seen.subList(3 * i - 3, 3 * i)).containsExactly("set " + i, "get " + i, "sync 0");
        }
    }

    @Test
    void closingASessionDeletesItsEphemerals() throws Exception {
        ZooKeeper other = connect();
        other.create("/e", null, OPEN, CreateMode.EPHEMERAL);
        client.exists("/e", note);
        other.close();
        assertThat(nextEvent()).isEqualTo("NodeDeleted /e");
        assertThat(client.exists("/e", false)).isNull();
    }

    @Test
    void persistentWatchesFireOnEveryChangeUntilRemoved() throws Exception {
        client.addWatch("/tree", note, AddWatchMode.PERSISTENT_RECURSIVE);
        client.create("/tree", null, OPEN, CreateMode.CONTAINER);
        client.create("/tree/leaf", null, OPEN, CreateMode.PERSISTENT);
        client.setData("/tree/leaf", bytes("1"), 0);
        client.setData("/tree/leaf", bytes("2"), 1);
        assertThat(List.of(nextEvent(), nextEvent(), nextEvent(), nextEvent()))
                .containsExactly(
                        "NodeCreated /tree",
                        "NodeCreated /tree/leaf",
                        "NodeDataChanged /tree/leaf",
                        "NodeDataChanged /tree/leaf");
        client.removeAllWatches("/tree", Watcher.WatcherType.Any, false);
        client.delete("/tree/leaf", -1);
        assertThat(events).doesNotContain("NodeDeleted /tree/leaf");
    }

    @Test
    void storesAndReturnsAcls() throws Exception {
        client.addAuthInfo("digest", bytes("me:secret"));
        client.create("/mine", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        assertThat(client.getACL("/mine", new Stat()))
                .singleElement()
                .satisfies(acl -> assertThat(acl.getId().getId()).startsWith("me:"));
        assertThat(client.getACL("/", new Stat())).isEqualTo(OPEN);
        assertThat(client.getEphemerals()).containsExactly("/mine");
        assertThat(client.getAllChildrenNumber("/")).isEqualTo(4);
    }

    @Test
    void ttlZnodeIsDeletedWhenItExpires() throws Exception {
        client.create("/brief", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 500);
        String kept =
                client.create("/kept-", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, new Stat(), 3_600_000);
        await().until(() -> client.exists("/brief", false) == null);
        assertThat(client.exists(kept, false).getEphemeralOwner()).isZero();
    }

    @Test
    void sessionsLastAsLongAsTheSettingsAllow() throws Exception {
        try (ZooKeeper patient = new ZooKeeper(address(), 90_000, event -> {})) {
            patient.exists("/", false);
            assertThat(patient.getSessionTimeout()).isEqualTo(40_000); // ZooKeeper's own limit
        }
        FluxkeeperClient operator = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        operator.admin()
                .changeSettings(Map.of("sessionTimeoutMillisMax", 90_000L))
                .block(SOON);
        operator.close().block(SOON);
        try (ZooKeeper patient = new ZooKeeper(address(), 90_000, event -> {})) {
            patient.exists("/", false);
            assertThat(patient.getSessionTimeout()).isEqualTo(90_000);
        }
        assertThat(word("conf")).contains("maxSessionTimeout=90000");
    }

    @Test
    void answersHealthChecks() throws Exception {
        assertThat(word("ruok")).isEqualTo("imok");
        assertThat(word("srvr"))
                .startsWith("Zookeeper version: ")
                .contains("\nMode: ")
                .contains("\nNode count: 4\n");
        assertThat(word("kill")).contains("is not executed");
    }

    private String word(String word) throws IOException {
        String[] address = address().split(":");
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
