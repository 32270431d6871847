package io.fluxkeeper.server.undo;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.RestoredPeers;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.tool.Tools;
import io.fluxkeeper.testing.simulated.Simulation;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The past and every revert equal a naive model's. What a full log drops depends on the clock, so reverts meet one only in virtual time.
 * {@code -Dundo.seeds=100} runs more seeds, and {@code -Dundo.seed=N} runs one.
 */
@Tag("slow")
class UndoModelTest {
    private static final int ROUNDS = 4;
    private static final int STEPS = 60;
    private static final int ACCIDENTS = 30;

    /** The least that is allowed, so that blocks are sealed and dropped. */
    private static final long UNDO_BYTES = 64 << 10;

    /** Blocks are sealed under this limit, but no run fills it. */
    private static final long AMPLE_BYTES = 1 << 20;

    @TempDir
    private Path directory;

    private final List<FluxkeeperClient> clients = new ArrayList<>();

    static LongStream seeds() {
        Long only = Long.getLong("undo.seed");
        return only == null ? LongStream.rangeClosed(1, Long.getLong("undo.seeds", 1)) : LongStream.of(only);
    }

    @ParameterizedTest(name = "-Dundo.seed={0}")
    @MethodSource("seeds")
    void everySubtreeAtEveryRetainedTimeEqualsTheModel(long seed) throws Exception {
        RandomChanges changes = new RandomChanges(seed, UndoModelTest::block);
        try {
            inEnsemble(changes, seed % 2 == 0 ? "multi-paxos" : "zab");
            afterRestore(changes);
        } catch (AssertionError failure) {
            throw new AssertionError("-Dundo.seed=" + seed + " repeats this: " + failure.getMessage(), failure);
        }
        assertThat(changes.outcomes)
                .containsKeys("CREATE", "DELETE", "read by zxid", "read by time", "NO_AUTH", "NO_NODE")
                .doesNotContainKeys("revert out of reach", "PAST_INCOMPLETE");
    }

    private static <T> T block(Mono<T> result) {
        return result.block(SOON);
    }

    @ParameterizedTest(name = "-Dundo.seed={0}")
    @MethodSource("seeds")
    void whatAFullLogKeepsEqualsTheModel(long seed) {
        Simulation.peers(3)
                .consensus(seed % 2 == 0 ? Algorithm.MULTI_PAXOS : Algorithm.ZAB)
                .seed(seed)
                .run(ensemble -> {
                    RandomChanges changes = new RandomChanges(seed, ensemble::await);
                    FluxkeeperClient anna = ensemble.await(FluxkeeperClient.builder()
                            .addresses(ensemble.addresses())
                            .sessionTimeout(Duration.ofMinutes(1))
                            .authenticate("digest", "anna:secret")
                            .connect());
                    ensemble.await(anna.admin()
                            .changeSettings(Map.of("undoBytesMax", UNDO_BYTES, "containerCheckMillis", 86_400_000L)));
                    for (int round = 0; round <= ROUNDS; round++) {
                        ensemble.killLeader();
                        for (int step = 0; step < STEPS; step++) {
                            // The pauses spread the versions over the tiers.
                            ensemble.runFor(
                                    Duration.ofMillis(1L << ensemble.random().nextInt(12)));
                            changes.step(anna);
                        }
                        ensemble.restartKilled();
                        changes.compare(anna, false, List.of(RandomChanges.TOP));
                    }
                    changes.compare(anna, false, RandomChanges.PATHS.subList(0, 13));
                    FluxkeeperClient stranger = ensemble.client();
                    changes.compare(stranger, true, RandomChanges.PATHS.subList(0, 4));
                    changes.compareAroundClosing(anna, stranger);
                    assertThat(changes.outcomes).containsKeys("CREATE", "DELETE", "NO_AUTH", "PAST_INCOMPLETE");
                });
    }

    @ParameterizedTest(name = "-Dundo.seed={0}")
    @MethodSource("seeds")
    void whatIsNotLeftOutIsAsItWasAlthoughProgramsRecreateZnodes(long seed) {
        Simulation.peers(1).seed(seed).run(ensemble -> {
            Mono<FluxkeeperClient> anna = FluxkeeperClient.builder()
                    .addresses(ensemble.addresses())
                    .authenticate("digest", "anna:secret")
                    .connect();
            RecreatingPrograms programs = new RecreatingPrograms(ensemble, ensemble.await(anna), ensemble.await(anna));
            ensemble.await(ensemble.client().admin().changeSettings(Map.of("containerCheckMillis", 86_400_000L)));
            for (int accident = 0; accident < ACCIDENTS; accident++) {
                programs.deleteAndUndo(ZnodePath.of("/app-" + accident));
            }
            assertThat(programs.outcomes).contains("whole", "left out", "obvious");
        });
    }

    /** {@code RetentionTest} checks the restore points, and the default room. */
    @Test
    void anAccidentOfAnySizeIsUndoneExactlyInAFullLogBesideBusyNeighbours() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.admin().changeSettings(Map.of("undoBytesMax", 16L << 20)));
            Zxid start = client.lastSeen();
            ensemble.await(churn(client, 320));
            assertThat(ensemble.await(client.pastReach("/busy")).zxid())
                    .as("the log is full")
                    .isGreaterThan(start);
            for (int size : List.of(1, 40, 1_500)) {
                String top = "/app-" + size;
                Zxid good = ensemble.await(push(client, top, size, "good"));
                List<String> expected = ensemble.await(contents(client, top));
                ensemble.await(push(client, top, size, "bad").then(churn(client, 20)));
                ensemble.await(client.asOf(good).previewRevert(top).flatMap(Revert::apply));
                assertThat(ensemble.await(contents(client, top))).isEqualTo(expected);

                ensemble.await(client.raw().deleteSubtree(top).then(churn(client, 20)));
                PastEvent deletion = ensemble.await(client.timeline(top)).get(0);
                ensemble.await(client.previewUndelete(
                                top, deletion.first(), deletion.last(), new RevertOptions(false, false, List.of()))
                        .flatMap(Revert::apply));
                assertThat(ensemble.await(contents(client, top))).isEqualTo(expected);
            }
        });
    }

    private static Mono<Void> churn(FluxkeeperClient client, int jobs) {
        return Flux.range(0, jobs)
                .map(i -> "/busy/" + i % 20 + "/job-" + i)
                .flatMap(
                        path -> client.raw()
                                .create(CreateSpec.of(path)
                                        .data(new byte[60_000])
                                        .withParents())
                                .then(client.raw().delete(path)),
                        8)
                .then();
    }

    private static Mono<Zxid> push(FluxkeeperClient client, String top, int size, String text) {
        return Flux.range(0, size)
                .<Operation>map(i ->
                        new RecipeOperation.Put(ZnodePath.of(top + "/" + i), ZnodeData.text((text + i).repeat(200))))
                .buffer(250)
                .concatMap(client.raw()::multi)
                .last()
                .map(done -> done.zxid());
    }

    private static Mono<List<String>> contents(FluxkeeperClient client, String top) {
        return client.raw()
                .list(ChildrenSpec.of(top), true)
                .map(child -> child.name() + " " + child.text())
                .collectList();
    }

    private FluxkeeperClient connect(String addresses, boolean anna) {
        FluxkeeperClientBuilder builder =
                FluxkeeperClient.builder().addresses(addresses).sessionTimeout(Duration.ofMinutes(1));
        clients.add((anna ? builder.authenticate("digest", "anna:secret") : builder)
                .connect()
                .block(SOON));
        return clients.get(clients.size() - 1);
    }

    private void closeClients() {
        Flux.fromIterable(clients).flatMap(FluxkeeperClient::close).blockLast(SOON);
        clients.clear();
    }

    private void inEnsemble(RandomChanges changes, String consensus) throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        3,
                        peer -> peer.set(ConfigKey.CONSENSUS, consensus)
                                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                                .set(ConfigKey.HISTORY_ENTRIES_KEPT, "10")
                                .set(ConfigKey.COMMIT_INTERVAL, "100ms"))
                .block(SOON);
        try {
            ensemble.ready().block(SOON);
            FluxkeeperClient anna = connect(
                    ensemble.addresses().stream().map(HostPort::toString).collect(Collectors.joining(",")), true);
            await().ignoreExceptions().until(() -> anna.pastReach("/").block(SOON) != null);
            anna.admin()
                    .changeSettings(Map.of("undoBytesMax", AMPLE_BYTES, "containerCheckMillis", 86_400_000L))
                    .block(SOON);
            for (int round = 0; round < ROUNDS; round++) {
                PeerId absent = ensemble.peers().get(round % 3);
                (round % 2 == 0 ? ensemble.kill(absent) : ensemble.stop(absent)).block(SOON);
                for (int step = 0; step < STEPS; step++) {
                    changes.step(anna);
                }
                if (round % 2 == 1) { // without its disk, the peer needs a snapshot
                    Files.move(ensemble.dataDirectory(absent), directory.resolve("lost-" + round));
                }
                FluxkeeperServer back = ensemble.start(absent).block(SOON);
                await().until(() -> back.status().serving() && back.status().membership() == Membership.FOUNDED);
                changes.compare(connect(back.clientAddress().toString(), true), false, List.of(RandomChanges.TOP));
                clients.remove(clients.size() - 1).close().block(SOON);
            }
            assertThat(stateFilesOf(ensemble.dataDirectory(ensemble.peers().get(0))))
                    .as("a snapshot was received")
                    .doesNotContain("state-0000000000000000.mv");
            FluxkeeperServer peer =
                    ensemble.peer(ensemble.leader().orElseThrow()).orElseThrow();
            new Tools(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8))
                    .run("backup", new String[] {
                        directory.resolve("backup").toString(),
                        "--admin",
                        peer.adminAddress().orElseThrow().toString(),
                        "--token-file",
                        peer.dataDirectory().resolve("operator.token").toString()
                    });
        } finally {
            closeClients();
            ensemble.close().block(SOON);
        }
    }

    private static List<String> stateFilesOf(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("state-"))
                    .toList();
        }
    }

    private void afterRestore(RandomChanges changes) {
        try (RestoredPeers peers = new RestoredPeers(directory, "zab")) {
            peers.restore(1, directory.resolve("backup"));
            peers.start(1);
            peers.start(2);
            String address = peers.start(3).clientAddress().toString();
            peers.awaitVotes();
            try {
                FluxkeeperClient anna = connect(address, true);
                changes.model.tree.values().removeIf(PastModel.Node::isEphemeral); // a restore ends all sessions
                changes.model.commit(anna.raw().sync().block(SOON).zxid(), null);
                for (int step = 0; step < STEPS; step++) {
                    changes.step(anna);
                }
                changes.compare(anna, false, RandomChanges.PATHS);
                FluxkeeperClient stranger = connect(address, false);
                changes.compare(stranger, true, RandomChanges.PATHS.subList(0, 4));
                changes.compareAroundClosing(anna, stranger);
            } finally {
                closeClients();
            }
        }
    }
}
