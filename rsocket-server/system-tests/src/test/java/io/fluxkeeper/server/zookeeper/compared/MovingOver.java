package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.connect;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.importing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.server.RestoredPeers;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a real ZooKeeper server with a large tree, and replaces it with three peers. Every znode must match what
 * ZooKeeper's client read before, also after an export. A Kafka broker and a Curator client run throughout, and must
 * keep working.
 */
class MovingOver {
    private static final int ZNODES = Integer.getInteger("move.znodes", 100_000);
    private static final long SEED = Long.getLong("move.seed", 1);
    private static final int SESSIONS = 60;

    private final List<Integer> ports = TestPorts.take(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final TreePopulator tree = new TreePopulator(SEED);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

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
                RealKafka kafka = new RealKafka(directory, ports.get(1), address, List.of(), List.of());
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
            TreeContents before = read(address).withoutEphemerals();
            assertThat(before.size()).isGreaterThan(ZNODES);
            old.close();

            Path backup = imported();
            peers.restore(1, backup);
            peers.start(1);
            peers.start(2);
            String copy = peers.start(3).zooKeeperAddress().orElseThrow().toString();
            peers.awaitVotes();
            read(copy).assertSameAs(before);

            peers.start(2, ConfigKey.ZOOKEEPER_PORT, ports.get(0).toString())
                    .ready()
                    .block(SOON);
            await().until(() -> latch.hasLeadership() && curator.checkExists().forPath("/kafka/brokers/ids/1") != null);
            assertThat(kafka.use("new")).containsExactlyInAnyOrder("old has [old, new]", "new has [new]");
            assertThat(countUnderLock(curator)).isEqualTo(2);
            SimpleDistributedQueue queue = new SimpleDistributedQueue(curator, "/curator/queue");
            assertThat(List.of(queue.remove()[0], queue.remove()[0])).containsExactly((byte) 1, (byte) 2);
            try (ZooKeeper client = connect(address)) {
                tree.checkRules(client);
            }
            exportAndRead(backup).assertSameAs(before);
        } finally {
            old.close();
        }
    }

    /** Also puts the number into a queue. */
    private static long countUnderLock(CuratorFramework curator) throws Exception {
        InterProcessMutex lock = new InterProcessMutex(curator, "/curator/lock");
        assertThat(lock.acquire(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        Long count = new DistributedAtomicLong(curator, "/curator/count", new RetryForever(500))
                .increment()
                .postValue();
        new SimpleDistributedQueue(curator, "/curator/queue").offer(new byte[] {count.byteValue()});
        lock.release();
        return count;
    }

    private void grow() throws Exception {
        try (ZooKeeper client = connect(address)) {
            TreePopulator.createRules(client);
            tree.fill(client, ZNODES);
        }
        for (int i = 0; i < SESSIONS; i++) {
            try (ZooKeeper client = connect(address)) {
                tree.change(client);
            }
        }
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
                if (importing(alone, "--accept-loss", "--dry-run").contains("are missing from the logs")) {
                    fuzzy++;
                }
            }
        }
        assertThat(fuzzy).as("fuzzy snapshots").isPositive();
        System.out.println(fuzzy + " fuzzy snapshots give the same backup");
        return backup;
    }

    private TreeContents exportAndRead(Path backup) throws Exception {
        Path back = directory.resolve("back");
        System.out.print(ImportTest.tool("export-zookeeper", backup, "--out", back.resolve("data")));
        try (RealZooKeeper server = new RealZooKeeper(back, 0, "zookeeper.extendedTypesEnabled=true")) {
            return read("127.0.0.1:" + server.port());
        }
    }

    private static TreeContents read(String server) throws Exception {
        try (ZooKeeper client = connect(server)) {
            return TreeContents.read(client, "/");
        }
    }
}
