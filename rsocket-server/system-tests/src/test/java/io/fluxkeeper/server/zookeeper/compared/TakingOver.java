package io.fluxkeeper.server.zookeeper.compared;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.zookeeper.compared.SecureClients.Credentials;
import io.fluxkeeper.server.zookeeper.compared.TakeOverSite.Port;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The long runs of a take-over: a large tree, killed processes, faulty servers, an older ZooKeeper, and a secured one. */
class TakingOver {
    private static final int ZNODES = Integer.getInteger("takeover.znodes", 100_000);

    /**
     * How many restarts of ZooKeeper a take-over may cost. Both include ZooKeeper's shutdown, an election and the clients'
     * reconnection. In between, a restart passes over the data once, to load it, and a take-over twice, to write and to load it.
     */
    private static final int RESTARTS_MAX = 2;

    private static final int SESSION_MILLIS = 100_000;
    private static final int BATCH = 1_000;

    /** The moment at which a round kills a peer, by the first line that any peer logs. */
    private static final List<String> STEPS = List.of(
            TakeOverSite.READY,
            "Take-over: taking over",
            "Converting it",
            "Starting the peer",
            ": clients at ",
            TakeOverSite.COMPLETE);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {3, 1})
    void writesPauseAboutAsLongAsForARestartOfZooKeeper(int servers) throws Exception {
        List<TakeOverWriter> writers = new ArrayList<>();
        try (TakeOverSite site = new TakeOverSite(
                directory, IntStream.rangeClosed(1, servers).boxed().toArray(Integer[]::new))) {
            site.heap = (384 + ZNODES / 600) + "m";
            site.peerOptions.clear();
            site.compiler = "-XX:+TieredCompilation";
            site.startZooKeepers();
            fill(site);
            for (int i = 0; i < 4; i++) {
                writers.add(new TakeOverWriter(site.connect(SESSION_MILLIS)));
            }
            Duration restart = longestPause(writers, () -> {
                site.stopZooKeepers();
                site.startZooKeepers();
            });
            site.startPeers();
            System.out.println(Instant.now() + " " + site.peer(1).awaitLine(line -> line.contains(TakeOverSite.READY)));

            Duration takeOver = longestPause(writers, () -> {
                site.stopZooKeepers();
                site.awaitTakeOver();
            });

            System.out.printf(
                    "%d servers, %d znodes: writes paused for %d ms in the take-over, and for %d ms in a restart of ZooKeeper%n",
                    servers, ZNODES, takeOver.toMillis(), restart.toMillis());
            for (TakeOverWriter writer : writers) {
                writer.assertNothingLost();
            }
            try (ZooKeeper client = site.connect(SESSION_MILLIS)) {
                assertThat(client.getAllChildrenNumber("/tree")).isEqualTo(ZNODES);
            }
            assertThat(takeOver).isLessThanOrEqualTo(restart.multipliedBy(RESTARTS_MAX));
        } finally {
            for (TakeOverWriter writer : writers) {
                writer.close();
            }
        }
    }

    /** Returns the longest time for which the outage has kept any of the writers waiting. */
    private static Duration longestPause(List<TakeOverWriter> writers, Runnable outage) throws Exception {
        for (TakeOverWriter writer : writers) {
            writer.awaitProgress();
            writer.longestPause();
        }
        outage.run();
        for (TakeOverWriter writer : writers) {
            writer.awaitProgress();
        }
        return Collections.max(
                writers.stream().map(TakeOverWriter::longestPause).toList());
    }

    private static void fill(TakeOverSite site) throws Exception {
        try (ZooKeeper client = site.connect(SESSION_MILLIS)) {
            client.create("/tree", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int batch = 0; batch < ZNODES / BATCH; batch++) {
                String parent = "/tree/" + batch;
                client.multi(IntStream.range(0, BATCH)
                        .mapToObj(i -> Op.create(
                                i == 0 ? parent : parent + "/znode-" + i,
                                new byte[100],
                                OPEN_ACL_UNSAFE,
                                CreateMode.PERSISTENT))
                        .toList());
            }
        }
    }

    static IntStream seeds() {
        int first = Integer.getInteger("takeover.seed", 0);
        return IntStream.range(first, first + Integer.getInteger("takeover.rounds", 2 * STEPS.size()));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void killedProcessesLeaveOneServiceWithEveryWrite(int seed) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        String step = STEPS.get(seed % STEPS.size());
        try (TakeOverSite site = new TakeOverSite(directory, 1, 2, 3)) {
            site.consensus = random.nextBoolean() ? "zab" : "multi-paxos";
            site.zooKeeperOptions.addAll(List.of(
                    "-Dzookeeper.snapCount=300",
                    "-Dzookeeper.preAllocSize=64",
                    "-Dzookeeper.forceSnapshotSync=" + random.nextBoolean()));
            site.startZooKeepers();
            try (TakeOverWriter writer = new TakeOverWriter(site.connect(SESSION_MILLIS))) {
                site.startPeers();
                int leader = site.leader();
                site.killZooKeeper(leader);
                writer.awaitProgress();
                if (random.nextBoolean()) {
                    site.startZooKeeper(leader);
                    site.awaitServing();
                    site.killZooKeeper(site.leader());
                }
                site.ids.forEach(id -> assertThat(site.fence(id)).doesNotExist());
                CompletableFuture<Void> stopping = CompletableFuture.runAsync(
                        site::stopZooKeepers,
                        CompletableFuture.delayedExecutor(random.nextInt(500), TimeUnit.MILLISECONDS));
                int first = await().pollInterval(Duration.ofMillis(2))
                        .until(
                                () -> site.ids.stream()
                                        .filter(id -> site.peer(id).output().contains(step))
                                        .findFirst(),
                                Optional::isPresent)
                        .orElseThrow();
                int victim = seed / STEPS.size() % 2 == 0 ? first : first % 3 + 1;
                site.peer(victim).kill();
                stopping.join();

                boolean back = STEPS.indexOf(step) < STEPS.indexOf("Starting the peer") && random.nextInt(3) == 0;
                System.out.printf(
                        "seed %d, %s: peer %d killed at '%s'; going back: %s%n",
                        seed, site.consensus, victim, step, back);
                if (back) {
                    site.goBack();
                } else {
                    site.startPeer(victim);
                    site.awaitTakeOver();
                    site.ids.forEach(id -> assertThat(site.fence(id)).exists());
                }
                writer.assertNothingLost();
            }
        }
    }

    private enum Fault {
        /** The server has been off since the others were rebuilt. */
        STALE,
        DAMAGED,
        /** The server freezes while the peers follow, and wakes up only as the others stop. */
        SLOW
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void readyIsFollowedByOneServiceDespiteAFaultyServer(int seed) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Fault fault = Fault.values()[seed % Fault.values().length];
        int victim = 1 + random.nextInt(3);
        try (TakeOverSite site = new TakeOverSite(directory, 1, 2, 3)) {
            site.consensus = random.nextBoolean() ? "zab" : "multi-paxos";
            site.zooKeeperOptions.add("-Dzookeeper.preAllocSize=64");
            site.startZooKeepers();
            List<Integer> others = site.ids.stream().filter(id -> id != victim).toList();
            if (fault == Fault.STALE) {
                rebuildWithout(site, others, random);
            }
            try (TakeOverWriter writer = new TakeOverWriter(site.connect(SESSION_MILLIS))) {
                writer.awaitProgress();
                if (fault == Fault.DAMAGED) {
                    site.killZooKeeper(victim);
                    damageLog(site, victim, random);
                }
                site.ids.forEach(site::startPeer);
                String verdict = site.peer(others.get(0))
                        .awaitLine(line -> line.contains(TakeOverSite.READY)
                                || line.contains("not ready: servers [" + victim + "]")
                                || line.contains("not ready: see the logs of peers [" + victim + "]"));
                if (!verdict.contains(TakeOverSite.READY)) {
                    site.killZooKeeper(victim);
                    site.emptyZooKeeper(victim); // the remedy that the message names
                    site.startZooKeeper(victim);
                    site.awaitLog(others.get(0), TakeOverSite.READY);
                }
                System.out.printf("seed %d, %s, server %d %s: %s%n", seed, site.consensus, victim, fault, verdict);
                if (fault == Fault.SLOW) {
                    site.zooKeeper(victim).signal("STOP");
                    Thread.sleep(random.nextInt(4_000));
                    others.forEach(site::killZooKeeper);
                    site.zooKeeper(victim).signal("CONT");
                }
                site.stopZooKeepers();
                site.awaitTakeOver();
                site.ids.forEach(id -> assertThat(site.fence(id)).exists());
                writer.assertNothingLost();
            }
        }
    }

    /** Leaves one stopped server with an old tree, and with a later epoch than the others or the same one. */
    private static void rebuildWithout(TakeOverSite site, List<Integer> rebuilt, Random random) throws Exception {
        for (int elections = random.nextInt(3); elections > 0; elections--) {
            int leader = site.leader();
            site.killZooKeeper(leader);
            site.startZooKeeper(leader);
            site.awaitServing();
        }
        try (ZooKeeper client = site.connect(SESSION_MILLIS)) {
            for (int writes = random.nextInt(2_000); writes > 0; writes--) {
                client.setData("/", null, -1, (code, path, context, stat) -> {}, null);
            }
            client.create("/old", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        site.stopZooKeepers();
        for (int id : rebuilt) {
            site.emptyZooKeeper(id);
            site.startZooKeeper(id);
        }
    }

    /** Flips a bit in the first transactions, which a server has logged unless it is far behind. */
    private static void damageLog(TakeOverSite site, int id, Random random) throws IOException {
        try (Stream<Path> logs = Files.list(site.file(id, "logs/version-2"))) {
            Path log = logs.sorted().findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(log);
            bytes[16 + random.nextInt(500)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            Files.write(log, bytes);
        }
    }

    @Test
    void aSecurePortAloneIsAskedWithThePeersCertificate() throws Exception {
        try (SecureClients clients = new SecureClients(directory);
                TakeOverSite site = new TakeOverSite(directory, 1)) {
            Path zooCfg = site.file(1, "zoo.cfg");
            Files.writeString(zooCfg, Files.readString(zooCfg).replace("clientPort", "secureClientPort"));
            site.configure(
                    1, "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory", "ssl.clientAuth=need");
            site.configure(
                    1,
                    clients.stores("ssl.", "server").entrySet().stream()
                            .map(Object::toString)
                            .toArray(String[]::new));
            site.startZooKeeper(1);
            site.startPeers();
            assertThat(site.peer(1).awaitLine(line -> line.contains(TakeOverSite.READY)))
                    .doesNotContain("not checked");
            site.stopZooKeepers();
            site.awaitLogs(TakeOverSite.COMPLETE);
        }
    }

    @Test
    void aCuratorLockSurvivesARollingRestartAndATakeOverFromVersion36() throws Exception {
        List<CuratorFramework> clients = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TakeOverSite site = new TakeOverSite(directory, 1, 2, 3)) {
            String older = "system-tests/target/older-clients/zookeeper-";
            site.zooKeeperClassPath =
                    String.join(File.pathSeparator, older + "3.6.3.jar", older + "jute-3.6.3.jar", Launcher.CLASS_PATH);
            site.zooKeeperOptions.add("-Dzookeeper.jmx.log4j.disable=true");
            site.startZooKeepers();
            assertThat(site.word(1, "srvr")).contains("3.6.3");
            List<Integer> holders = new CopyOnWriteArrayList<>();
            CountDownLatch release = new CountDownLatch(1);
            try (ZooKeeper observer = site.connect(SESSION_MILLIS);
                    TakeOverWriter writer = new TakeOverWriter(observer)) {
                observer.create("/lock", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                for (int number : List.of(1, 2, 3, 4)) {
                    CuratorFramework curator =
                            CuratorFrameworkFactory.newClient(site.addresses(Port.PLAIN), new RetryForever(100));
                    clients.add(curator);
                    curator.start();
                    Future<?> _ = threads.submit(() -> {
                        InterProcessMutex lock = new InterProcessMutex(curator, "/lock");
                        lock.acquire();
                        holders.add(number);
                        release.await();
                        lock.release();
                        return null;
                    });
                    await().until(() -> observer.getChildren("/lock", false).size() == number);
                }
                List<String> line = observer.getChildren("/lock", false);
                site.startPeers();
                for (int id : site.ids) {
                    site.killZooKeeper(id);
                    site.startZooKeeper(id);
                    site.awaitServing();
                    writer.awaitProgress();
                }

                site.stopZooKeepers();
                site.awaitTakeOver();
                writer.assertNothingLost();
                for (CuratorFramework curator : clients) {
                    assertThat(curator.getChildren().forPath("/lock")).hasSameElementsAs(line);
                }
                assertThat(holders).containsExactly(1);
                List<ACL> unreadable = Arrays.asList(new ACL(31, new Id("digest", "someone:else")));
                observer.create("/unreadable", null, unreadable, CreateMode.PERSISTENT);
                assertThat(observer.exists("/unreadable", false)).isNotNull();
                release.countDown();
                await().untilAsserted(() -> assertThat(holders).containsExactly(1, 2, 3, 4));
            }
            site.peer(1).kill();
            TakeOverIT.assertFenced(site, 1);
        } finally {
            threads.shutdownNow();
            clients.forEach(CuratorFramework::close);
        }
    }

    @Test
    void saslAndTlsKeepTheirSessionsAndTheirRefusals() throws Exception {
        try (SecureClients clients = new SecureClients(directory);
                TakeOverSite site = new TakeOverSite(directory, 1, 2, 3)) {
            site.zooKeeperOptions.addAll(clients.jvmOptions());
            for (int id : site.ids) {
                site.configure(
                        id,
                        "secureClientPort=" + site.port(Port.SECURE, id),
                        "secureClientPortAddress=127.0.0.1",
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "ssl.clientAuth=need",
                        "sslQuorum=true",
                        "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                        "sessionRequireClientSASLAuth=true");
                for (String prefix : List.of("ssl.", "ssl.quorum.")) {
                    site.configure(
                            id,
                            clients.stores(prefix, "server").entrySet().stream()
                                    .map(Object::toString)
                                    .toArray(String[]::new));
                }
            }
            site.startZooKeepers();
            int port = site.port(Port.SECURE, 1);
            try (ZooKeeper client = clients.connect(port, new Credentials(true, "kafka", "Client"));
                    TakeOverWriter writer = new TakeOverWriter(client)) {
                client.create(
                        "/secret",
                        new byte[1],
                        Arrays.asList(new ACL(31, new Id("sasl", "kafka"))),
                        CreateMode.EPHEMERAL);
                site.startPeers();
                site.stopZooKeepers();
                site.awaitTakeOver();
                writer.assertNothingLost();
                assertThat(client.getData("/secret", false, null)).hasSize(1);
                assertThat(clients.read(port, new Credentials(true, "guest", "Guest"), "/secret"))
                        .isEqualTo(KeeperException.Code.NOAUTH);
                for (Credentials refused :
                        List.of(new Credentials(true, "kafka", null), new Credentials(true, "foreign", "Client"))) {
                    assertThat(clients.read(port, refused, "/")).isNotEqualTo(KeeperException.Code.OK);
                }
                assertThat(site.word(1, "conf")).contains("secureClientPort=" + port);
            }
        }
    }
}
