package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.server.zookeeper.compared.ImportTest.connect;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.importing;
import static io.fluxkeeper.server.zookeeper.compared.TreePopulator.OPEN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.RestoredPeers;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a real ZooKeeper server with a large tree, and replaces it with three peers. Every znode must match what
 * ZooKeeper's client read before. A Kafka broker and a Curator client run throughout, and must keep working.
 */
@Timeout(1800)
class MovingOver {
    private static final int ZNODES = Integer.getInteger("move.znodes", 100_000);
    private static final long SEED = Long.getLong("move.seed", 1);
    private static final int SESSIONS = 60;
    private static final int READERS = 32;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final List<Integer> ports = TestPorts.take(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final TreePopulator tree = new TreePopulator(SEED);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private record Read(Stat stat, @Nullable ByteBuffer data, List<ACL> acl) {}

    @AfterEach
    void givePortsBack() {
        TestPorts.giveBack(ports);
    }

    @Test
    void migratedTreeIsIdenticalAndApplicationsKeepWorking() throws Exception {
        System.out.println("-Dmove.seed=" + SEED);
        RealZooKeeper old = new RealZooKeeper(
                directory,
                ports.get(0),
                "zookeeper.extendedTypesEnabled=true",
                "zookeeper.snapCount=2500",
                "zookeeper.forceSync=no");
        try (RestoredPeers peers = new RestoredPeers(directory, System.getProperty("fault.consensus", "zab"));
                RealKafka kafka = new RealKafka(directory, ports.get(1), address);
                CuratorFramework curator = CuratorFrameworkFactory.newClient(address, new RetryForever(500));
                LeaderLatch latch = new LeaderLatch(curator, "/curator/latch")) {
            curator.start();
            for (String parent : List.of("/curator/latch", "/curator/lock")) {
                curator.create().creatingParentsIfNeeded().forPath(parent); // an empty container would vanish
            }
            latch.start();
            assertThat(kafka.use("old")).containsExactly("old has [old]");
            assertThat(countUnderLock(curator)).isEqualTo(1);
            grow();
            Map<String, Read> before = withoutEphemerals(read(address));
            old.close();

            peers.restore(1, imported());
            peers.start(1);
            peers.start(2);
            String copy = peers.start(3).zooKeeperAddress().orElseThrow().toString();
            peers.awaitVotes();
            compare(before, read(copy));

            peers.start(2, ConfigKey.ZOOKEEPER_PORT, ports.get(0).toString())
                    .ready()
                    .block(PATIENCE);
            await().atMost(PATIENCE)
                    .until(() ->
                            latch.hasLeadership() && curator.checkExists().forPath("/kafka/brokers/ids/1") != null);
            assertThat(kafka.use("new")).containsExactlyInAnyOrder("old has [old, new]", "new has [new]");
            assertThat(countUnderLock(curator)).isEqualTo(2);
            SimpleDistributedQueue queue = new SimpleDistributedQueue(curator, "/curator/queue");
            assertThat(List.of(queue.remove()[0], queue.remove()[0])).containsExactly((byte) 1, (byte) 2);
            checkThatTheRulesGoOn();
        } finally {
            old.close();
        }
    }

    /** Also puts the number into a queue. */
    private static long countUnderLock(CuratorFramework curator) throws Exception {
        InterProcessMutex lock = new InterProcessMutex(curator, "/curator/lock");
        assertThat(lock.acquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        Long count = new DistributedAtomicLong(curator, "/curator/count", new RetryForever(500))
                .increment()
                .postValue();
        new SimpleDistributedQueue(curator, "/curator/queue").offer(new byte[] {count.byteValue()});
        lock.release();
        return count;
    }

    private void grow() throws Exception {
        try (ZooKeeper client = connect(address)) {
            client.multi(List.of(
                    Op.create("/container", null, OPEN, CreateMode.CONTAINER),
                    create("/container/child", ""),
                    Op.create("/ttl", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, 1_000),
                    create("/ttl/child", ""),
                    create("/limited", ""),
                    create("/limited/child", "four"),
                    create("/zookeeper/quota/limited", ""),
                    create("/zookeeper/quota/limited/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=3"),
                    create("/zookeeper/quota/limited/zookeeper_stats", "count=0,bytes=0")));
            tree.fill(client, ZNODES);
        }
        for (int i = 0; i < SESSIONS; i++) {
            try (ZooKeeper client = connect(address)) {
                tree.change(client);
            }
        }
    }

    private static Op create(String path, String text) {
        return Op.create(path, text.getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    }

    /**
     * Each snapshot plus its later logs must yield an identical backup. At least one snapshot is fuzzy, that is,
     * written while the tree changed.
     */
    private Path imported() throws Exception {
        Path files = directory.resolve("data/version-2");
        Path backup = directory.resolve("backup");
        System.out.print(importing(files, "--out", backup));
        int fuzzy = 0;
        try (Stream<Path> all = Files.list(files)) {
            for (Path snapshot :
                    all.filter(file -> file.toString().contains("snapshot.")).toList()) {
                Path alone = Files.createTempDirectory(directory, "alone");
                Files.copy(snapshot, alone.resolve(snapshot.getFileName()));
                importing(alone, "--logs", files, "--out", alone.resolve("backup"));
                assertThat(Files.mismatch(backup, alone.resolve("backup")))
                        .as("%s", snapshot)
                        .isEqualTo(-1);
                try {
                    importing(alone, "--logs", alone, "--dry-run");
                } catch (IOException aheadOfItsName) {
                    assertThat(aheadOfItsName).hasMessageContaining("are missing from the logs");
                    fuzzy++;
                }
            }
        }
        assertThat(fuzzy).as("fuzzy snapshots").isPositive();
        System.out.println(fuzzy + " fuzzy snapshots give the same backup");
        return backup;
    }

    /** Reads everything except the servers' addresses. */
    private static Map<String, Read> read(String server) throws Exception {
        Map<String, Read> all = new ConcurrentHashMap<>();
        ExecutorService readers = Executors.newFixedThreadPool(READERS);
        try (ZooKeeper client = connect(server)) {
            Queue<Future<List<String>>> reading = new ArrayDeque<>();
            reading.add(readers.submit(() -> read(client, "/", all)));
            while (!reading.isEmpty()) {
                for (String child : reading.remove().get()) {
                    reading.add(readers.submit(() -> read(client, child, all)));
                }
            }
        } finally {
            readers.shutdownNow();
        }
        all.remove("/zookeeper/config");
        return all;
    }

    /** Returns the paths of its children. */
    private static List<String> read(ZooKeeper client, String path, Map<String, Read> into) throws Exception {
        Stat stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        into.put(path, new Read(stat, data == null ? null : ByteBuffer.wrap(data), client.getACL(path, null)));
        return stat.getNumChildren() == 0
                ? List.of()
                : client.getChildren(path, false).stream()
                        .map(name -> ZnodePath.of(path).child(name).value())
                        .toList();
    }

    /** Removes the ephemeral znodes, and updates their parents' stats as for a deletion. */
    private static Map<String, Read> withoutEphemerals(Map<String, Read> all) {
        for (String path : List.copyOf(all.keySet())) {
            if (all.get(path).stat.getEphemeralOwner() != 0) {
                all.remove(path);
                Stat parent = all.get(ZnodePath.of(path).parent().value()).stat;
                parent.setNumChildren(parent.getNumChildren() - 1);
                parent.setCversion(parent.getCversion() + 1);
            }
        }
        return all;
    }

    private static void compare(Map<String, Read> before, Map<String, Read> after) {
        before.forEach((path, znode) -> assertThat(after.get(path)).as(path).isEqualTo(znode));
        assertThat(after.size()).isEqualTo(before.size()).isGreaterThan(ZNODES);
        System.out.println(after.size() + " znodes are the same");
    }

    private void checkThatTheRulesGoOn() throws Exception {
        try (ZooKeeper client = connect(address)) {
            for (int i = 0; i < TreePopulator.BRANCHES; i++) {
                assertThat(client.create(TreePopulator.branch(i) + "/", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
                        .endsWith("/%010d".formatted(tree.creates(i)));
            }
            client.create("/limited/third", null, OPEN, CreateMode.PERSISTENT);
            assertThatThrownBy(() -> client.create("/limited/fourth", null, OPEN, CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.QuotaExceededException.class);
            client.delete("/container/child", -1);
            client.delete("/ttl/child", -1);
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(client.getChildren("/", false)).doesNotContain("container", "ttl"));
        }
    }
}
