package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ServerReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three peers of a released version are replaced by this one, one after another, while eight clients write; then back
 * again, and once more. Then the semantics version is raised, and from then on the released program refuses what a peer
 * has on disk, in words, and changes nothing of it. Each time one of the three has lost its disk, and takes the state from
 * a leader of the other version.
 *
 * <p>Run by {@code .ci/long}; {@code -Dupgrade.released} names the released
 * server's jar. It prints how long writes stood still at each change, and before at deaths of the leader.
 */
class RollingUpgrade {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    static final Path RELEASED = Path.of(System.getProperty("upgrade.released", "-Dupgrade.released=JAR"));

    static final List<String> RELEASED_PROGRAM =
            List.of("-jar", RELEASED.toAbsolutePath().toString());

    /** What each client must get done between two changes. */
    private static final int WRITES_BETWEEN = Integer.getInteger("fault.writes", 500);

    /** Likewise behind each: it is over for everybody. */
    private static final int WRITES_AFTER = 20;

    private static final int LEADERS_KILLED = 3;

    /** Transactions that a leader has for a peer which comes back; there are more before the first disk is lost. */
    private static final int ENTRIES_KEPT = 10_000;

    @Test
    @Timeout(1800)
    void nothingIsLostThereAndBack(@TempDir Path directory) throws IOException {
        assertThat(RELEASED).as("the released server's jar").isRegularFile();
        Path config =
                Files.writeString(directory.resolve("server.yaml"), "history: {entriesKept: " + ENTRIES_KEPT + "}");
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory, "--config", config.toString())
                .started(peer -> peer.runs(RELEASED_PROGRAM))) {
            ensemble.awaitServing();
            Writers writers = Writers.started(ensemble);
            for (int i = 0; i < LEADERS_KILLED; i++) {
                leaderDies(ensemble, writers);
            }
            for (List<String> program : List.of(ServerProcess.PROGRAM, RELEASED_PROGRAM, ServerProcess.PROGRAM)) {
                List<ServerProcess> peers = leaderLast(ensemble);
                replace(ensemble, writers, peers.get(0), program, false);
                replace(ensemble, writers, peers.get(1), program, true);
                replace(ensemble, writers, peers.get(2), program, false);
            }
            raiseSemanticsVersion(ensemble);
            writers.awaitProgress(WRITES_BETWEEN);
            refusesToGoBack(ensemble, ensemble.peer(1), writers);
            writers.stopAndCheck(ensemble);
            System.out.printf(
                    "rolling upgrade: consensus=%s writes=%d, client errors=0 trees equal=3%n",
                    ProcessEnsemble.CONSENSUS, writers.acknowledged());
            writers.close();
        }
    }

    /** For comparison, over the same span of time: with the start of a JVM in it. */
    private static void leaderDies(ProcessEnsemble ensemble, Writers writers) {
        writers.awaitProgress(WRITES_BETWEEN);
        ServerProcess leader = ensemble.awaitLeader();
        writers.takeLongestGapMillis();
        leader.kill();
        leader.start();
        ensemble.awaitServing(leader);
        writers.awaitProgress(WRITES_AFTER);
        say("while peer " + leader.id + ", LEADING, was killed and came back", writers.takeLongestGapMillis());
    }

    /**
     * As an operator does: stops it in order, starts the other program on its data, waits until it serves.
     *
     * @param emptied its data are lost meanwhile
     */
    private static void replace(
            ProcessEnsemble ensemble, Writers writers, ServerProcess peer, List<String> program, boolean emptied)
            throws IOException {
        writers.awaitProgress(WRITES_BETWEEN);
        String role = ensemble.status(peer).map(ServerReply.Status::role).orElse("silent");
        writers.takeLongestGapMillis();
        assertThat(peer.terminate()).as(peer.output()).isZero();
        if (emptied) {
            for (Path file : files(peer.data())) {
                Files.delete(file);
            }
        }
        peer.runs(program);
        peer.start();
        ensemble.awaitServing(peer);
        writers.awaitProgress(WRITES_AFTER);
        if (emptied) {
            assertThat(peer.outputSinceStart()).contains("SNAP of");
        }
        String which = program.equals(RELEASED_PROGRAM) ? "the released program" : "this one";
        say(
                "while " + which + " took the place of peer " + peer.id + ", " + role
                        + (emptied ? ", its disk lost" : ""),
                writers.takeLongestGapMillis());
    }

    private static void say(String when, long millis) {
        System.out.printf("writes stood still for %d ms %s%n", millis, when);
    }

    private static List<ServerProcess> leaderLast(ProcessEnsemble ensemble) {
        ServerProcess leader = ensemble.awaitLeader();
        List<ServerProcess> peers = new ArrayList<>(ensemble.peers);
        peers.sort(Comparator.comparing(peer -> peer == leader));
        return peers;
    }

    private static void raiseSemanticsVersion(ProcessEnsemble ensemble) {
        FluxkeeperClient client = ensemble.connectTo(ensemble.peer(1));
        client.changeSettings(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))
                .block(PATIENCE);
        client.close().block(PATIENCE);
    }

    /** The ensemble is at a version that the released program does not know. Starts the peer again with this one. */
    private static void refusesToGoBack(ProcessEnsemble ensemble, ServerProcess peer, Writers writers)
            throws IOException {
        assertThat(peer.terminate()).as(peer.output()).isZero();
        TreeMap<String, Long> before = contents(peer.data());
        peer.runs(RELEASED_PROGRAM);
        peer.start();

        assertThat(peer.exitCode()).as(peer.outputSinceStart()).isEqualTo(1);
        assertThat(peer.outputSinceStart()).contains("start a newer version");
        assertThat(contents(peer.data())).isEqualTo(before);
        System.out.print(peer.outputSinceStart());
        peer.runs(ServerProcess.PROGRAM);
        peer.start();
        ensemble.awaitServing(peer);
        writers.awaitProgress(WRITES_AFTER);
    }

    /** CRCs of all files by name. */
    private static TreeMap<String, Long> contents(Path directory) throws IOException {
        TreeMap<String, Long> contents = new TreeMap<>();
        for (Path file : files(directory)) {
            CRC32C crc = new CRC32C();
            crc.update(Files.readAllBytes(file));
            contents.put(file.getFileName() + ", " + Files.size(file) + " bytes", crc.getValue());
        }
        return contents;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
