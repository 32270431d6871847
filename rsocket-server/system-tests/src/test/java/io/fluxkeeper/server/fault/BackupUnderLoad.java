package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.OtherHistoryException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a backup under load, destroys all three peers, and restores new ones at the same addresses. Each peer must have
 * the tree as of the backup's zxid. Clients that saw later writes must converge on the restored state, or fail with an
 * error that explains what happened.
 */
class BackupUnderLoad {
    /** Writes per second that must be acknowledged during the backup. The offered load is 20% higher. */
    private static final int PACE = Integer.getInteger("backup.pace", 10_000);

    private static final long SEED = Long.getLong("backup.seed", 1);

    /** On two cores, JIT compilation competes with the writes for this long. */
    private static final int WARM_UP_SECONDS = 120;

    private static final int WARM_UP_WRITES = Math.max(PacedWrites.ZNODES, WARM_UP_SECONDS * PACE);
    private static final int BACKUP_SECONDS_MAX = 30;
    private static final int WRITES_MAX = WARM_UP_WRITES + BACKUP_SECONDS_MAX * PACE;

    private static final String SETTING = "/setting";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Integer> ports = TestPorts.take(6);
    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private ProcessEnsemble ensemble;

    private record Backup(Zxid zxid, long pace) {}

    @BeforeEach
    void start() {
        ensemble = ProcessEnsemble.prepared(directory).started(peer -> {
            peer.heap("1g");
            peer.withAllCompilers();
            peer.withShippedOptions();
            peer.with(
                    "--admin",
                    "127.0.0.1:" + ports.get(peer.id - 1),
                    "--zookeeper-port",
                    ports.get(peer.id + 2).toString());
        });
        ensemble.awaitServing();
    }

    @AfterEach
    void stop() {
        try {
            clients.forEach(client -> client.close().block(SOON));
        } finally {
            ensemble.close();
            TestPorts.giveBack(ports);
        }
    }

    private FluxkeeperClient connect(UnaryOperator<FluxkeeperClientBuilder> kind) {
        FluxkeeperClient client = kind.apply(FluxkeeperClient.builder()
                        .addresses(ensemble.addresses())
                        .sessionTimeout(Duration.ofMinutes(1))
                        .requestTimeout(Duration.ofMinutes(1)))
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    @Test
    void restoredTreeMatchesTheStateAtTheBackupZxid() throws Exception {
        System.out.println("-Dbackup.seed=" + SEED);
        FluxkeeperClient writer = connect(FluxkeeperClientBuilder::singleSession);
        writer.raw()
                .create(PacedWrites.TOP, null)
                .then(writer.raw().create(SETTING, "kept".getBytes(UTF_8)))
                .then(writer.raw().create("/lock", null, CreateMode.EPHEMERAL))
                .block(SOON);
        OldClient withSession = new OldClient(connect(FluxkeeperClientBuilder::singleSession));
        OldClient without = new OldClient(connect(FluxkeeperClientBuilder::withoutSession));
        OldClient lasting = new OldClient(connect(plain -> plain));
        Set<Watcher.Event.KeeperState> states = ConcurrentHashMap.newKeySet();
        try (ZooKeeper zooKeeper =
                new ZooKeeper("127.0.0.1:" + ports.get(3), 40_000, event -> states.add(event.getState()))) {
            PacedWrites writes = new PacedWrites(writer, PACE + PACE / 5, WRITES_MAX, SEED);
            Backup backup;
            try (writes) {
                await().until(() -> writes.acknowledged() > WARM_UP_WRITES);
                Zxid acknowledged = writer.lastSeen();
                backup = backUp(writes);
                assertThat(backup.zxid).isStrictlyBetween(acknowledged, writer.lastSeen());
            }
            writer.raw().delete("/lock").block(SOON);
            zooKeeper.setData(SETTING, "lost".getBytes(UTF_8), -1);
            List.of(withSession, without, lasting).forEach(client -> client.awaitCached("lost"));

            restore();
            Map<String, PacedWrites.Content> expected = writes.treeAt(backup.zxid);
            ensemble.peers.forEach(peer -> compare(peer, expected));
            assertThatThrownBy(() -> writer.raw().set(SETTING, null).block(SOON))
                    .isInstanceOf(SessionExpiredException.class);
            withSession.awaitExpiry();
            without.awaitRestoredState();
            lasting.awaitRestoredState();
            await().until(() -> states.contains(Watcher.Event.KeeperState.Expired));
            System.out.println("each peer has the " + expected.size() + " znodes of " + backup.zxid
                    + ", and each old client knows");
            assertThat(backup.pace)
                    .as("writes a second during the backup; all else is right")
                    .isGreaterThanOrEqualTo(PACE);
        }
    }

    private Backup backUp(PacedWrites writes) throws Exception {
        ServerProcess follower = ensemble.peer(ensemble.awaitLeader().id % 3 + 1);
        int before = writes.acknowledged();
        long start = System.nanoTime();
        String said = run(
                "backup",
                List.of(
                        "--admin",
                        "127.0.0.1:" + ports.get(follower.id - 1),
                        "--token-file",
                        follower.data().resolve("operator.token").toString()));
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        long pace = (writes.acknowledged() - before) * 1_000L / millis;
        System.out.println(said.strip() + ", in " + millis + " ms, under " + pace + " writes a second");
        Matcher zxid = Pattern.compile("the state at (\\d+):(\\d+)").matcher(said);
        assertThat(zxid.find()).as(said).isTrue();
        return new Backup(Zxid.of(Long.parseLong(zxid.group(1)), Long.parseLong(zxid.group(2))), pace);
    }

    private void restore() throws Exception {
        for (ServerProcess peer : ensemble.peers) {
            peer.kill();
            Files.move(peer.data(), directory.resolve("lost-" + peer.id));
        }
        run(
                "restore",
                Stream.concat(Stream.of("--clients-stopped"), ensemble.peer(1).flags().stream())
                        .toList());
        ensemble.peers.forEach(ServerProcess::start);
        ensemble.awaitServing();
    }

    /** Runs a command of the packaged jar on the backup file, and returns its output. */
    private String run(String name, List<String> flags) {
        ChildProcess.Result result = Launcher.java("-XX:TieredStopAtLevel=1")
                .jar(ServerProcess.JAR, name, directory.resolve("backup"), flags)
                .outputTo(directory.resolve(name + ".log"))
                .run(SOON);
        assertThat(result.code()).as("%s", result.output()).isZero();
        return result.output();
    }

    private void compare(ServerProcess peer, Map<String, PacedWrites.Content> expected) {
        FluxkeeperClient reader = connect(one -> FluxkeeperClient.builder().addresses(peer.clientAddress));
        ZnodeCache found = reader.cache(ObserveSpec.subtree(PacedWrites.TOP).includingData())
                .ready()
                .block(SOON);
        assertThat(found.znodes().size()).isEqualTo(expected.size() + 1);
        expected.forEach((path, content) -> assertThat(found.get(path))
                .as("%s at peer %d", path, peer.id)
                .extracting(znode -> new PacedWrites.Content(znode.stat(), Arrays.hashCode(znode.data())))
                .isEqualTo(content));
        found.close();
        assertThat(reader.raw().exists("/lock").block(SOON))
                .as("a lock that was released after the backup")
                .isNull();
    }

    /** A client of the old ensemble, with a watch and a cache. */
    private static final class OldClient {
        private final FluxkeeperClient client;
        private final ZnodeCache cache;
        private final CompletableFuture<Void> watchEnd;

        OldClient(FluxkeeperClient client) {
            this.client = client;
            watchEnd = client.watch(WatchSpec.znode(SETTING)).then().toFuture();
            cache = client.cache(ObserveSpec.znode(SETTING).includingData())
                    .ready()
                    .block(SOON);
        }

        void awaitCached(String text) {
            await().untilAsserted(() -> assertThat(cache.get(SETTING))
                    .extracting(ZnodeCache.Cached::text)
                    .isEqualTo(text));
        }

        void awaitExpiry() {
            assertThat(watchEnd)
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withCauseInstanceOf(SessionExpiredException.class);
            assertThatThrownBy(() -> cache.changes().blockLast(SOON)).isInstanceOf(SessionExpiredException.class);
        }

        void awaitRestoredState() {
            assertThat(watchEnd).failsWithin(SOON).withThrowableThat().withCauseInstanceOf(OtherHistoryException.class);
            awaitCached("kept");
            assertThat(client.raw().get(SETTING).block(SOON).text()).isEqualTo("kept");
        }
    }
}
