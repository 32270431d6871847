package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Several peers have damaged disks at once, and repair each other. */
@Tag("slow")
class RepairIT {

    /** Together these fill more than one segment, so that some values are trimmed from the journal. */
    private static final int ZNODES = 40;

    private static final int VALUE_BYTES = 600_000;
    /** Small znodes, which are stored inline in the state's rows. */
    private static final int ROWS = 400;

    private static final String REPLACED = "Replaced the damaged state file";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource(Algorithms.ZAB_OR_BOTH)
    void stoppedPeersThatAreAllDamagedKeepEverything(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = filled(consensus)) {
            ensemble.peers.forEach(ServerProcess::terminate);
            for (ServerProcess peer : ensemble.peers) {
                flipAByteOf(peer.id, peer);
                flipAByteOf(ZNODES - peer.id, peer); // this one is in the journal
            }
            ensemble.peers.forEach(ServerProcess::start);
            ensemble.awaitServing();

            for (ServerProcess peer : ensemble.peers) {
                assertHasAll(peer);
                assertThat(peer.outputSinceStart()).contains("Repaired").doesNotContain("without a vote", "by SNAP");
            }
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.MULTI_PAXOS_OR_BOTH)
    void leaderWithADamagedValueStillSyncsAnEmptyFollower(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = filled(consensus, "scrub.interval: 0s")) {
            ServerProcess leader = ensemble.awaitLeader();
            ServerProcess follower = ensemble.peer(leader.id % 3 + 1);
            flipAByteOf(3, leader);
            flipAByteOf(ZNODES - 1, leader);
            follower.kill();
            for (Path file : filesOf(follower, "")) {
                Files.delete(file);
            }
            follower.start();
            ensemble.awaitServing();

            assertHasAll(follower);
            assertHasAll(leader);
            assertThat(leader.outputSinceStart()).contains("Repaired");
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.ZAB_OR_BOTH)
    void scrubberRepairsUnreadDataAndRecoversALostValueFromItsLastCopy(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = filled(consensus, "scrub.interval: 200ms", "scrub.bytesPerSecond: 1GiB")) {
            ServerProcess first = ensemble.peer(1);
            assertThat(filesOf(first, "")).noneMatch(file -> file.toString().endsWith(".log"));
            for (Path file : filesOf(first, "values-")) {
                Files.delete(file);
            }
            await().until(() -> first.output().contains("has been deleted") && hasOnDisk(0, first));

            ensemble.peer(3).terminate();
            List<ServerProcess> running = List.of(first, ensemble.peer(2));
            await().until(() -> hasOnDisk(7, first));
            running.forEach(ServerProcess::pause); // otherwise one would repair the other
            for (ServerProcess peer : running) {
                flipAByteOf(7, peer);
            }
            running.forEach(ServerProcess::goOn);
            for (ServerProcess peer : running) {
                await().until(() ->
                        peer.output().contains("No reachable peer has an intact copy of the data of /n-7."));
                ensemble.awaitServing(peer);
                assertThatThrownBy(() -> read(7, peer)).hasMessageContaining("no reachable peer has a copy");
                assertThat(read(8, peer)).isEqualTo(value(8));
                CommandLines shell = new CommandLines(peer.clientAddress);
                for (CommandLines.Run run : List.of(shell.run("export", "/n-7"), shell.run("cp", "/n-7", "/copy"))) {
                    assertThat(run.err()).contains("SYSTEM_ERROR", "/n-7", "damaged");
                }
            }

            ensemble.peer(3).start();
            for (ServerProcess peer : running) {
                await().ignoreExceptions().untilAsserted(() -> assertHasAll(peer));
            }
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.MULTI_PAXOS_OR_BOTH)
    @Tag("long")
    void stoppedPeersWhoseStateFilesAreAllDamagedKeepEverything(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = withRows(consensus, "store.commitInterval: 100ms")) {
            awaitTrimmedJournals(ensemble);
            ensemble.peers.forEach(ServerProcess::terminate);
            for (ServerProcess peer : ensemble.peers) {
                damageRow(100 * peer.id, "state-", peer);
            }

            ensemble.peers.forEach(ServerProcess::start);

            assertHealed(ensemble);
            assertThat(ensemble.peers).allMatch(peer -> peer.outputSinceStart().contains("is damaged"));
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.ZAB_OR_BOTH)
    @Tag("long")
    void killedPeersWhoseJournalsAreAllDamagedKeepEverything(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = withRows(consensus, "store.commitInterval: 10m")) {
            ensemble.peers.forEach(ServerProcess::pause);
            ensemble.peers.forEach(ServerProcess::kill);
            for (ServerProcess peer : ensemble.peers) {
                damageRow(100 * peer.id, "journal-", peer);
            }

            ensemble.peers.forEach(ServerProcess::start);

            assertHealed(ensemble);
            assertThat(ensemble.peers).allMatch(peer -> peer.outputSinceStart().contains("cannot be read"));
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.MULTI_PAXOS_OR_BOTH)
    @Tag("long")
    void runningPeersRepairTheStateFilesThatTheirScrubbersFindDamaged(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = withRows(consensus, "store.commitInterval: 100ms", "scrub.interval: 200ms")) {
            awaitTrimmedJournals(ensemble);
            ServerProcess leader = ensemble.awaitLeader();
            ensemble.peers.forEach(ServerProcess::pause);
            for (ServerProcess peer : ensemble.peers) {
                damageRow(100, "state-", peer);
            }
            ensemble.peers.forEach(ServerProcess::goOn);

            FluxkeeperClient client = connect(leader.clientAddress);
            await().until(() -> {
                client.raw().set("/", null).block(SOON);
                return ensemble.peers.stream().allMatch(peer -> peer.output().contains(REPLACED));
            });
            client.close().block(SOON);

            assertFilesAreIntactWithoutARestart(ensemble);
        }
    }

    /** The collection of unused blobs reads the whole state file. It meets the damage, since no scrubber runs. */
    @Test
    void aSolePeerWithBlobsReplacesItsDamagedStateFile() throws IOException {
        Path file =
                Files.writeString(directory.resolve("peer.yaml"), "store.commitInterval: 100ms\nscrub.interval: 0s");
        try (ProcessEnsemble sole = ProcessEnsemble.ofSize(1, directory, "--config", file.toString())) {
            sole.awaitServing();
            ServerProcess peer = sole.peer(1);
            FluxkeeperClient client = connect(peer.clientAddress);
            for (int i = 0; i < ROWS; i++) {
                client.raw().create("/n-" + i, row(i).getBytes(ISO_8859_1)).block(SOON);
            }
            client.close().block(SOON);
            peer.terminate();
            peer.start(); // so that no page is cached
            sole.awaitServing();
            damageRow(100, "state-", peer);

            FluxkeeperClient writer = connect(peer.clientAddress);
            await().pollInterval(Duration.ofMillis(1)).until(() -> {
                writer.raw().set("/", value(0)).block(SOON);
                return peer.output().contains(REPLACED);
            });
            writer.close().block(SOON);

            assertFilesAreIntactWithoutARestart(sole);
        }
    }

    /** The file is all that a sole peer has once its memory is gone, and nothing has read the file since the damage. */
    @ParameterizedTest
    @ValueSource(strings = {"overwritten", "one row"})
    void aSolePeerThatIsStoppedFindsTheDamageAndReplacesTheFileFirst(String damage) throws IOException {
        try (ProcessEnsemble sole = ProcessEnsemble.ofSize(1, directory)) {
            sole.awaitServing();
            ServerProcess peer = sole.peer(1);
            FluxkeeperClient client = connect(peer.clientAddress);
            for (int i = 0; i < ROWS; i++) {
                client.raw().create("/n-" + i, row(i).getBytes(ISO_8859_1)).block(SOON);
            }
            client.close().block(SOON);
            peer.terminate();
            peer.start();
            sole.awaitServing();
            if (damage.equals("overwritten")) {
                Path file = filesOf(peer, "state-").get(0);
                Files.write(file, new byte[(int) Files.size(file)], StandardOpenOption.WRITE);
            } else {
                damageRow(100, "state-", peer);
            }

            assertThat(peer.terminate()).isZero();

            assertThat(peer.outputSinceStart()).contains(REPLACED);
            peer.start();
            sole.awaitServing();
            assertHasRowsFrom(0, peer);
            assertThat(peer.outputSinceStart()).doesNotContain("damaged");
        }
    }

    /** Kills all peers at once, so that each depends on its own files. */
    private static void assertFilesAreIntactWithoutARestart(ProcessEnsemble ensemble) {
        assertThat(ensemble.peers).noneMatch(peer -> peer.output().contains("Restarting"));
        ensemble.peers.forEach(ServerProcess::pause);
        ensemble.peers.forEach(ServerProcess::kill);
        ensemble.peers.forEach(ServerProcess::start);
        ensemble.awaitServing();
        for (ServerProcess peer : ensemble.peers) {
            assertHasRowsFrom(0, peer);
            assertThat(peer.outputSinceStart()).doesNotContain("damaged", "missing", "without a vote");
        }
    }

    @Test
    void filesThatAreDeletedAtAllRunningPeersAreWrittenAgain() throws IOException {
        try (ProcessEnsemble ensemble = withRows("zab", "scrub.interval: 200ms")) {
            for (ServerProcess peer : ensemble.peers) {
                for (String prefix : List.of("state-", "journal.state", "peer.ensemble")) {
                    Files.delete(filesOf(peer, prefix).get(0));
                }
            }

            for (ServerProcess peer : ensemble.peers) {
                await().untilAsserted(() -> assertThat(peer.output()).contains(REPLACED, "have been written again"));
            }
            assertFilesAreIntactWithoutARestart(ensemble);
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.ZAB_OR_BOTH)
    @Tag("long")
    void acceptLossOnTheMostDamagedPeerLosesOnlyTheRowDamagedEverywhere(String consensus) throws IOException {
        try (ProcessEnsemble ensemble = withRows(consensus, "store.commitInterval: 100ms", "timing.initTicks: 30")) {
            awaitTrimmedJournals(ensemble);
            ensemble.peers.forEach(ServerProcess::terminate);
            for (ServerProcess peer : ensemble.peers) {
                damageRow(0, "state-", peer);
            }
            ServerProcess worst = ensemble.peer(2);
            Files.write(filesOf(worst, "state-").get(0), new byte[10_000]);
            ensemble.peers.forEach(ServerProcess::start);
            await().untilAsserted(() ->
                    assertThat(worst.outputSinceStart()).contains("restart this peer once with --accept-loss"));

            worst.terminate();
            worst.with("--accept-loss");
            worst.start();

            ensemble.awaitServing();
            assertThat(worst.outputSinceStart()).contains("the znodes between / and /n-1");
            for (ServerProcess peer : ensemble.peers) {
                assertHasRowsFrom(1, peer);
            }
        }
    }

    private ProcessEnsemble withRows(String consensus, String... settings) throws IOException {
        Path file = Files.writeString(directory.resolve("peer.yaml"), String.join("\n", settings));
        ProcessEnsemble ensemble = ProcessEnsemble.of(consensus, directory, "--config", file.toString());
        try {
            ensemble.awaitServing();
            FluxkeeperClient client = connect(ensemble.addresses());
            for (int i = 0; i < ROWS; i++) {
                client.raw().create("/n-" + i, row(i).getBytes(ISO_8859_1)).block(SOON);
            }
            client.close().block(SOON);
            for (ServerProcess peer : ensemble.peers) {
                read(ROWS - 1, peer);
            }
            return ensemble;
        } catch (RuntimeException | AssertionError failed) {
            ensemble.close();
            throw failed;
        }
    }

    /** A peer with an untrimmed journal would rebuild its state from the journal alone. */
    private static void awaitTrimmedJournals(ProcessEnsemble ensemble) {
        FluxkeeperClient client = connect(ensemble.addresses());
        await().until(() -> {
            client.raw().set("/", value(0)).block(SOON);
            return ensemble.peers.stream()
                    .allMatch(peer -> filesOf(peer, "journal-0000000000000001").isEmpty());
        });
        client.close().block(SOON);
    }

    private static String row(int number) {
        return "<row " + number + ">";
    }

    /** Old versions of a page stay in the file, so every occurrence is damaged. */
    private static void damageRow(int number, String prefix, ServerProcess peer) throws IOException {
        int damaged = 0;
        for (Path file : filesOf(peer, prefix)) {
            String content = new String(Files.readAllBytes(file), ISO_8859_1);
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                for (int at = content.indexOf(row(number)); at >= 0; at = content.indexOf(row(number), at + 1)) {
                    out.seek(at);
                    out.write('!');
                    damaged++;
                }
            }
        }
        assertThat(damaged).as("copies of row %d in %s*", number, prefix).isPositive();
    }

    private static void assertHealed(ProcessEnsemble ensemble) {
        for (ServerProcess peer : ensemble.peers) {
            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(filesOf(peer, "damaged-")).isEmpty();
                assertHasRowsFrom(0, peer);
            });
        }
    }

    private static void assertHasRowsFrom(int first, ServerProcess peer) {
        FluxkeeperClient client = connect(peer.clientAddress);
        try {
            client.raw().sync().block(SOON);
            List<String> rows = Flux.range(first, ROWS - first)
                    .flatMapSequential(i -> client.raw().get("/n-" + i))
                    .map(read -> new String(read.data(), ISO_8859_1))
                    .collectList()
                    .block(SOON);
            assertThat(rows)
                    .isEqualTo(
                            IntStream.range(first, ROWS).mapToObj(RepairIT::row).toList());
        } finally {
            client.close().block(SOON);
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(200));
    }

    /** Returns once every peer has trimmed the first values from its journal. */
    private ProcessEnsemble filled(String consensus, String... settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve("peer.yaml"),
                "store.commitInterval: 100ms\nreplica.valueCache: 0\n" + String.join("\n", settings));
        ProcessEnsemble ensemble = ProcessEnsemble.of(consensus, directory, "--config", file.toString());
        try {
            ensemble.awaitServing();
            FluxkeeperClient client = connect(ensemble.addresses());
            for (int i = 0; i < ZNODES; i++) {
                client.raw().create("/n-" + i, value(i)).block(SOON);
            }
            await().until(() -> {
                client.raw().set("/", null).block(SOON);
                return ensemble.peers.stream()
                        .noneMatch(peer -> filesOf(peer, "values-").isEmpty());
            });
            client.close().block(SOON);
            for (ServerProcess peer : ensemble.peers) {
                read(ZNODES - 1, peer);
            }
            return ensemble;
        } catch (RuntimeException | AssertionError failed) {
            ensemble.close();
            throw failed;
        }
    }

    private static FluxkeeperClient connect(String... addresses) {
        return FluxkeeperClient.builder()
                .addresses(addresses)
                .withoutSession()
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
    }

    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    private static byte[] read(int number, ServerProcess peer) {
        FluxkeeperClient client = connect(peer.clientAddress);
        try {
            return client.raw()
                    .sync()
                    .then(client.raw().get("/n-" + number))
                    .block(SOON)
                    .data();
        } finally {
            client.close().block(SOON);
        }
    }

    private static void assertHasAll(ServerProcess peer) {
        FluxkeeperClient client = connect(peer.clientAddress);
        try {
            client.raw().sync().block(SOON);
            for (int i = 0; i < ZNODES; i++) {
                byte[] data = client.raw().get("/n-" + i).block(SOON).data();
                assertThat(Arrays.equals(data, value(i)))
                        .as("/n-%d at peer %d", i, peer.id)
                        .isTrue();
            }
        } finally {
            client.close().block(SOON);
        }
    }

    private static List<Path> filesOf(ServerProcess peer, String prefix) {
        try (Stream<Path> all = Files.list(peer.data())) {
            return all.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int indexOf(int number, Path file) throws IOException {
        return new String(Files.readAllBytes(file), ISO_8859_1).indexOf(new String(value(number), 0, 64, ISO_8859_1));
    }

    private static boolean hasOnDisk(int number, ServerProcess peer) throws IOException {
        for (Path file : filesOf(peer, "values-")) {
            if (indexOf(number, file) >= 0) {
                return true;
            }
        }
        return false;
    }

    private static void flipAByteOf(int number, ServerProcess peer) throws IOException {
        int copies = 0;
        for (Path file : filesOf(peer, "")) {
            int at = file.getFileName().toString().matches("(journal|values)-.*") ? indexOf(number, file) : -1;
            if (at >= 0) {
                try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
                    opened.seek(at + 1_000L);
                    opened.write(~value(number)[1_000]);
                }
                copies++;
            }
        }
        assertThat(copies).as("copies of /n-%d at peer %d", number, peer.id).isPositive();
    }
}
