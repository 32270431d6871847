package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.RestoredPeers;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xerial.snappy.SnappyOutputStream;

/** Imports the data of a real ZooKeeper server. Each znode must match what ZooKeeper's client read from that server. */
@Tag("slow")
class ImportTest {
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    @TempDir
    private Path directory;

    static ZooKeeper connect(String address) throws IOException, InterruptedException {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(address, 20_000, event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        client.addAuthInfo("digest", "ada:secret".getBytes(UTF_8));
        assertThat(connected.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return client;
    }

    /**
     * Reads all persistent znodes, omitting server addresses and the counters of parents that had ephemeral children.
     */
    private static TreeMap<String, String> read(ZooKeeper client) throws KeeperException, InterruptedException {
        TreeMap<String, String> all = new TreeMap<>();
        List<String> left = new ArrayList<>(List.of("/"));
        while (!left.isEmpty()) {
            String path = left.remove(left.size() - 1);
            Stat stat = new Stat();
            byte[] data = client.getData(path, false, stat);
            for (String name : client.getChildren(path, false)) {
                left.add(path.equals("/") ? "/" + name : path + "/" + name);
            }
            boolean lasts = stat.getEphemeralOwner() == 0 || stat.getEphemeralOwner() < 0;
            if (lasts && !path.equals("/zookeeper/config") && !path.equals("/passing")) {
                String text = data == null ? "null" : new String(data, UTF_8);
                all.put(path, stat.toString().trim() + " " + text + " " + client.getACL(path, null));
            }
        }
        return all;
    }

    private static void first(ZooKeeper client) throws KeeperException, InterruptedException {
        client.create("/app", "one".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
        client.create("/app/null", null, OPEN, CreateMode.PERSISTENT);
        client.create(
                "/app/secret", new byte[0], Arrays.asList(new ACL(31, new Id("auth", ""))), CreateMode.PERSISTENT);
        client.create(
                "/app/both",
                null,
                Arrays.asList(OPEN.get(0), new ACL(0, new Id("ip", "127.0.0.2"))),
                CreateMode.PERSISTENT);
        client.create("/container", new byte[0], OPEN, CreateMode.CONTAINER);
        client.create("/container/child", new byte[0], OPEN, CreateMode.PERSISTENT);
        client.create("/passing", new byte[0], OPEN, CreateMode.PERSISTENT);
        client.create("/passing/by", new byte[0], OPEN, CreateMode.EPHEMERAL);
        client.create("/queue", new byte[0], OPEN, CreateMode.PERSISTENT);
        for (int i = 0; i < 20; i++) {
            client.create("/queue/n-", ("" + i).getBytes(UTF_8), OPEN, CreateMode.PERSISTENT_SEQUENTIAL);
        }
    }

    private static void second(ZooKeeper client) throws KeeperException, InterruptedException {
        client.setData("/app", "two".getBytes(UTF_8), 0);
        client.setACL("/app/null", Arrays.asList(new ACL(1, new Id("world", "anyone"))), 0);
        client.delete("/queue/n-0000000003", -1);
        client.multi(List.of(
                Op.create("/app/a", "a".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT),
                Op.setData("/app/a", "b".getBytes(UTF_8), 0),
                Op.create("/app/blob", "c".repeat(600).getBytes(UTF_8), OPEN, CreateMode.PERSISTENT),
                Op.create("/app/blob/2", "d".repeat(512).getBytes(UTF_8), OPEN, CreateMode.PERSISTENT),
                Op.delete("/queue/n-0000000004", -1)));
        try {
            client.multi(List.of(
                    Op.create("/app/never", new byte[0], OPEN, CreateMode.PERSISTENT), Op.delete("/not-there", -1)));
        } catch (KeeperException.NoNodeException expected) {
            // The failed request is still written to the transaction log.
        }
        client.create("/app/ü", "ö".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    }

    private void aCutLogIsReadUpToThereAndADamagedOneIsRefused(Path files) throws IOException {
        Path log;
        try (Stream<Path> all = Files.list(files)) {
            log = all.filter(file -> file.getFileName().toString().startsWith("log."))
                    .max(Comparator.comparingLong(
                            file -> Long.parseLong(file.getFileName().toString().substring("log.".length()), 16)))
                    .orElseThrow();
        }
        byte[] whole = Files.readAllBytes(log);
        int end = whole.length;
        while (whole[end - 1] == 0) {
            end--; // ZooKeeper preallocates with zeros
        }
        byte[] torn = whole.clone();
        Arrays.fill(torn, end - 5, end, (byte) 0);
        Files.write(log, torn);
        assertThat(Main.execute("import-zookeeper", files.toString(), "--dry-run"))
                .isZero();
        byte[] damaged = whole.clone();
        damaged[60] ^= 1; // in the first transaction
        Files.write(log, damaged);
        assertThat(Main.execute("import-zookeeper", files.toString(), "--dry-run"))
                .isEqualTo(1);
        aWrongLengthIsNoTornEnd(log, whole, end);
        Files.write(log, whole);
    }

    /**
     * A corrupt length points into the padding or past the end of the file. It is the only damage in the last
     * transaction, and is combined with a wrong checksum in the first.
     */
    private static void aWrongLengthIsNoTornEnd(Path log, byte[] whole, int end) throws IOException {
        int first = 16;
        int last = first;
        for (int next = first; next < end; next += 13 + ByteBuffer.wrap(whole).getInt(next + 8)) {
            last = next;
        }
        for (int length : new int[] {end, whole.length}) {
            for (int at : new int[] {first, last}) {
                ByteBuffer damaged = ByteBuffer.wrap(whole.clone()).putInt(at + 8, length);
                Files.write(log, (at == first ? damaged.putLong(at, 7) : damaged).array());
                assertThatThrownBy(() -> importing(log.getParent(), "--dry-run"))
                        .hasMessageContaining("the length field of a transaction is corrupt");
            }
        }
    }

    /** Compresses the snapshots as a server with {@code snapshot.compression.method=snappy} does. */
    private static void compressSnapshots(Path files) throws IOException {
        List<Path> snapshots;
        try (Stream<Path> all = Files.list(files)) {
            snapshots = all.filter(file -> file.getFileName().toString().startsWith("snapshot."))
                    .toList();
        }
        assertThat(snapshots).isNotEmpty();
        for (Path snapshot : snapshots) {
            Path compressed = snapshot.resolveSibling(snapshot.getFileName() + ".snappy");
            try (SnappyOutputStream out = new SnappyOutputStream(Files.newOutputStream(compressed))) {
                Files.copy(snapshot, out);
            }
            Files.delete(snapshot);
        }
    }

    @Test
    void importNeverSilentlyDropsZnodesOrLoosensAcls() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        try (RealZooKeeper server = new RealZooKeeper(old);
                ZooKeeper client = connect("127.0.0.1:" + server.port())) {
            client.create(
                    "/closed", null, Arrays.asList(new ACL(0, ZooDefs.Ids.ANYONE_ID_UNSAFE)), CreateMode.PERSISTENT);
            client.create(
                    "/long",
                    null,
                    Arrays.asList(OPEN.get(0), new ACL(1, new Id("digest", "a".repeat(1_024) + ":x"))),
                    CreateMode.PERSISTENT);
            client.create("/long/child", null, OPEN, CreateMode.PERSISTENT);
        }
        Path files = old.resolve("data/version-2");
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Path backup = directory.resolve("backup");
        Files.move(files.resolve("log.1"), logs.resolve("log.3"));
        assertThatThrownBy(() -> importing(files, "--dry-run")).hasMessageContaining("pass the dataLogDir");
        assertThatThrownBy(() -> importing(files, "--logs", logs, "--dry-run"))
                .hasMessageContaining("after 0x0 up to 0x2 are missing from the logs");
        Files.move(logs.resolve("log.3"), files.resolve("log.1"));
        assertThatThrownBy(() -> importing(files, "--out", backup)).hasMessageContaining("2 znodes cannot be imported");
        assertThat(importing(files, "--out", backup, "--skip"))
                .contains(
                        "/long: the identities of an ACL",
                        "including descendants, 2 znodes cannot be imported",
                        "takes 1 MiB of the heap: each peer needs -Xmx256m");
        try (RestoredPeers peers = new RestoredPeers(directory, "multi-paxos")) {
            peers.restore(1, backup);
            peers.start(2);
            peers.start(3);
            peers.start(1).ready().block(SOON);
            assertThat(peers.ask(1, client -> client.raw().children("/")).names())
                    .containsExactly("closed", "zookeeper");
            assertThatThrownBy(() -> peers.ask(1, client -> client.raw().get("/closed")))
                    .hasMessageContaining("NO_AUTH");
        }
    }

    static String importing(Object... args) throws Tools.FailedException {
        return tool("import-zookeeper", args);
    }

    /** Runs a subcommand, and returns what it prints. */
    static String tool(String name, Object... args) throws Tools.FailedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Tools(new PrintStream(out, true, UTF_8))
                .run(name, Stream.of(args).map(Object::toString).toArray(String[]::new));
        return out.toString(UTF_8);
    }

    @Test
    void reportWarnsOfLongPathsAndSaysHowToRestore() throws Exception {
        try (RealZooKeeper server = new RealZooKeeper(directory);
                ZooKeeper client = connect("127.0.0.1:" + server.port())) {
            client.create("/" + "a".repeat(16_381), null, OPEN, CreateMode.PERSISTENT);
            client.create("/" + "b".repeat(16_384), null, OPEN, CreateMode.PERSISTENT);
        }

        // Four built-in znodes and two new ones; opening and closing the session are transactions too.
        assertThat(importing(directory.resolve("data"), "--out", directory.resolve("backup")))
                .contains("6 znodes", "zxid 0x4 (0:4)", "add children to /bbb", "at most 16384 characters", "--config")
                .doesNotContain("/aaa");
    }

    @Test
    void reportWarnsOfLongEphemeralPathsAndOfPathsWithNoRoomForChildren() throws Exception {
        try (RealZooKeeper server = new RealZooKeeper(directory);
                ZooKeeper client = connect("127.0.0.1:" + server.port())) {
            client.create("/" + "a".repeat(16_383), null, OPEN, CreateMode.EPHEMERAL);
            client.create("/" + "b".repeat(16_384), null, OPEN, CreateMode.EPHEMERAL);
            client.create("/" + "c".repeat(16_382), null, OPEN, CreateMode.PERSISTENT);

            assertThat(importing(directory.resolve("data"), "--dry-run"))
                    .contains("2 ephemeral", "cannot recreate /bbb", "cannot add children to /ccc")
                    .doesNotContain("/aaa");
        }
    }

    @Test
    void reportNamesEachAffectedSubtreeOnce() throws Exception {
        try (RealZooKeeper server = new RealZooKeeper(directory);
                ZooKeeper client = connect("127.0.0.1:" + server.port())) {
            createChain(client, "/" + "a".repeat(16_384), 30);
            createChain(client, "/" + "b".repeat(16_384), 1);
            createChain(client, "/zookeeper/members", 30);
            createChain(client, "/zookeeper/users", 1);
            String deepestQuota = createChain(client, "/zookeeper/quota/q", 64);
            client.create(deepestQuota + "/zookeeper_limits", "count=5".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
        }

        assertThat(importing(directory.resolve("data"), "--dry-run"))
                .containsOnlyOnce("to /aaa")
                .containsOnlyOnce("to /bbb")
                .containsOnlyOnce("/zookeeper/members")
                .containsOnlyOnce("/zookeeper/users")
                .contains("31 znodes cannot be imported; use --skip")
                .doesNotContain("/zookeeper/quota");
    }

    /** Creates {@code levels} nested znodes, starting with {@code top}, and returns the deepest path. */
    private static String createChain(ZooKeeper client, String top, int levels) throws Exception {
        client.create(top, null, OPEN, CreateMode.PERSISTENT);
        return levels == 1 ? top : createChain(client, top + "/c", levels - 1);
    }

    @Test
    void importPreservesEveryZnode() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        try (RealZooKeeper server = new RealZooKeeper(old)) {
            ZooKeeper client = connect("127.0.0.1:" + server.port());
            first(client);
            client.close();
        }
        TreeMap<String, String> before;
        ZooKeeper lastClient;
        try (RealZooKeeper server = new RealZooKeeper(old)) { // a restart writes a snapshot
            lastClient = connect("127.0.0.1:" + server.port());
            second(lastClient);
            before = read(lastClient);
        }
        lastClient.close(); // after the server, so that its session stays in the files
        Path files;
        try (Stream<Path> all = Files.walk(old)) {
            files = all.filter(path -> path.endsWith("version-2")).findFirst().orElseThrow();
        }
        aCutLogIsReadUpToThereAndADamagedOneIsRefused(files);
        compressSnapshots(files);
        Path backup = directory.resolve("backup");
        Path data = directory.resolve("new");
        assertThat(Main.execute("import-zookeeper", files.toString(), "--out", backup.toString()))
                .isZero();
        assertThat(Main.execute(
                        "restore",
                        backup.toString(),
                        "--clients-stopped",
                        "--client",
                        "127.0.0.1:0",
                        "--data",
                        data.toString()))
                .isZero();
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .dataDirectory(data)
                .start()
                .block(SOON);
        try {
            server.ready().block(SOON);
            ZooKeeper client = connect(server.zooKeeperAddress().orElseThrow().toString());
            TreeMap<String, String> after = read(client);
            assertThat(after.keySet()).isEqualTo(before.keySet()).contains("/app/ü", "/app/secret", "/container/child");
            before.forEach((path, znode) -> assertThat(after.get(path)).as(path).isEqualTo(znode));
            assertThat(client.create("/queue/n-", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/queue/n-0000000020");
            try (ZooKeeper ofServer200 = new ZooKeeper(
                    server.zooKeeperAddress().orElseThrow().toString(),
                    600_000,
                    event -> {},
                    200L << 56 | 1,
                    new byte[16])) {
                await("an old session is told that it has expired")
                        .until(() -> !ofServer200.getState().isAlive());
            }
            client.close();
        } finally {
            server.stop().block(SOON);
        }
    }
}
