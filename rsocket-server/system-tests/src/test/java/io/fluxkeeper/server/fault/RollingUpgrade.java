package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.released.ReleasedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three peers from a released version to this one while eight clients write, downgrades them, and upgrades
 * again. It then raises the semantics version. From then on, the released version must refuse a peer's data with a
 * clear message and leave it unchanged. In each pass one peer loses its disk, and gets a snapshot from a leader of the
 * other version.
 *
 * <p>Run by {@code .ci/long upgrades}; {@code -Dupgrade.released} names the released server's jar. It prints the write
 * stall at each replacement and, as a baseline, at leader failures.
 */
class RollingUpgrade {
    static final Path RELEASED = Path.of(System.getProperty("upgrade.released", "-Dupgrade.released=JAR"));

    static final List<String> RELEASED_PROGRAM =
            List.of("-jar", RELEASED.toAbsolutePath().toString());

    /** Writes that each client must complete between two replacements. */
    private static final int WRITES_BETWEEN = Integer.getInteger("fault.writes", 500);

    /** Writes that each client must complete after a replacement, to show that it has recovered. */
    private static final int WRITES_AFTER = 20;

    private static final int LEADERS_KILLED = 3;

    /** Transactions that a leader retains for catch-up. More than this are written before the first disk is lost. */
    private static final int ENTRIES_KEPT = 10_000;

    @Test
    void upgradeAndDowngradeLoseNoWrites(@TempDir Path directory) throws IOException {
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
            if (semanticsVersion(ensemble) < SemanticsVersion.known()) { // otherwise the release reads all formats
                raiseSemanticsVersion(ensemble);
                writers.awaitProgress(WRITES_BETWEEN);
                refusesToGoBack(ensemble, ensemble.peer(1), writers);
            }
            writers.stopAndCheck(ensemble);
            System.out.printf(
                    "rolling upgrade: consensus=%s writes=%d, client errors=0 trees equal=3%n",
                    ProcessEnsemble.CONSENSUS, writers.acknowledged());
            writers.close();
        }
    }

    @Test
    void anUpgradedPeerServesNothingUntilOldDataIsRaised(@TempDir Path directory) throws IOException {
        ReleasedData.withTwoFounders()
                .filter(data -> data.consensus().toString().equals(ProcessEnsemble.CONSENSUS))
                .findFirst()
                .orElseThrow()
                .unpack(directory);
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory)
                .started(peer -> peer.runs(peer.id == 3 ? ServerProcess.PROGRAM : RELEASED_PROGRAM))) {
            ServerProcess upgraded = ensemble.peer(3);
            await().until(() -> upgraded.output().contains("clients are served only from semantics version 9"));
            assertThat(ensemble.status(upgraded).orElseThrow().serving()).isFalse();

            ensemble.peer(1).kill();
            ensemble.peer(2).kill();
            ensemble.peer(1).runs(ServerProcess.PROGRAM);
            ensemble.peer(1).start();
            ensemble.peer(2).runs(ServerProcess.PROGRAM);
            ensemble.peer(2).start();
            ensemble.awaitServing();

            FluxkeeperClient stranger = ensemble.connectTo(upgraded);
            try {
                assertThat(stranger.at("/open").text().block(SOON)).isEqualTo("public");
                assertThatThrownBy(() -> stranger.at("/closed").text().block(SOON))
                        .hasMessageContaining("NO_AUTH");
            } finally {
                stranger.close().block(SOON);
            }
        }
    }

    /** Measures a baseline over a comparable period, which includes a JVM start. */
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
     * Stops the peer gracefully, starts the other version on its data, and waits until it serves.
     *
     * @param emptied whether the peer's data is wiped in between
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

    private static long semanticsVersion(ProcessEnsemble ensemble) {
        FluxkeeperClient client = ensemble.connectTo(ensemble.peer(1));
        long version = client.admin().settings().block(SOON).settings().stream()
                .filter(setting -> setting.name().equals(SemanticsVersion.SETTING))
                .findFirst()
                .orElseThrow()
                .value();
        client.close().block(SOON);
        return version;
    }

    private static void raiseSemanticsVersion(ProcessEnsemble ensemble) {
        FluxkeeperClient client = ensemble.connectTo(ensemble.peer(1));
        client.admin()
                .changeSettings(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))
                .block(SOON);
        client.close().block(SOON);
    }

    /** Checks that the release refuses an unknown semantics version, then restarts the peer with this version. */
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
