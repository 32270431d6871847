package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a peer catches up: by snapshot after a disk loss, by missing entries after a short outage, and by
 * discarding uncommitted entries. All tests share one ensemble, and each leaves it serving.
 */
@Tag("slow")
class RecoveryIT {

    /**
     * Short log retention makes a few writes force a snapshot. Long timeouts keep a leader in place for some seconds.
     */
    private static final String CONFIGURATION = """
            history:
              entriesKept: 50
            store:
              commitInterval: 50ms
            timing:
              syncTicks: 60
            """;

    @TempDir
    static Path directory;

    private static ProcessEnsemble ensemble;
    /** Sessionless, so that its writes are the only log entries. */
    private static FluxkeeperClient client;

    @BeforeAll
    static void start() throws IOException {
        Path file = Files.writeString(directory.resolve("fluxkeeper.yaml"), CONFIGURATION);
        ensemble = new ProcessEnsemble(directory, "--config", file.toString());
        ensemble.awaitServing();
        client = FluxkeeperClient.builder()
                .addresses(ensemble.addresses())
                .withoutSession()
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        client.raw().create("/load", null).block(SOON);
        client.raw().create("/counted", null).block(SOON);
        client.raw().create("/tail", null).block(SOON);
    }

    @AfterAll
    static void end() {
        client.close().block(SOON);
        ensemble.close();
    }

    @Test
    void wipedPeerFetchesASnapshotUnderWritesAndVotesAgain() {
        Writer writer = new Writer(1, ensemble.addresses());
        writer.start();
        awaitProgress(writer, 300);
        ServerProcess wiped = follower();
        wiped.kill();
        delete(wiped.data());
        wiped.start();
        ensemble.awaitServing(wiped);
        awaitRole(wiped, "FOLLOWING"); // no longer LEARNING, so it votes
        awaitProgress(writer, 100);
        writer.stop();
        Awaitility.await().until(writer::isIdle);

        assertThat(wiped.outputSinceStart())
                .contains("peer " + wiped.id + ": synchronised with leader ", " by SNAP of ")
                .contains(", without a vote until a leader confirms this peer");
        assertThat(writer.errors).isEmpty();
        assertSameTrees("/load");
        assertThat(text(client, writer.path)).isEqualTo(Long.toString(writer.acknowledged()));
        writer.client.close().block(SOON);
    }

    @Test
    void peerThatMissedTenEntriesCatchesUpByDiff() {
        ServerProcess away = follower();
        FluxkeeperClient own = ensemble.connectTo(away);
        own.raw().sync().block(SOON); // the peer has caught up
        own.close().block(SOON);
        killAndMoveOn(away);
        for (int i = 0; i < 10; i++) {
            client.raw().set("/counted", bytes("value " + i)).block(SOON);
        }

        away.start();
        ensemble.awaitServing(away);

        assertThat(away.outputSinceStart())
                .containsPattern(
                        "peer " + away.id + ": synchronised with leader \\d by DIFF from \\d+:\\d+, 10 entries");
        assertSameTrees("/counted");
    }

    @Test
    void diffLargerThanOneFrameIsSentInSeveralFrames() {
        ServerProcess away = follower();
        killAndMoveOn(away);
        byte[] large = new byte[512 << 10];
        for (int i = 0; i < 12; i++) {
            client.raw().set("/counted", large).block(SOON);
        }

        away.start();
        ensemble.awaitServing(away);

        assertThat(away.outputSinceStart()).containsPattern("by DIFF from \\d+:\\d+, 1\\d entries");
        client.raw().set("/counted", bytes("small again")).block(SOON);
        assertSameTrees("/counted");
    }

    @Test
    void uncommittedLeaderEntriesAreTruncatedAndASessionWriteIsAppliedOnce() {
        ServerProcess leader = ensemble.awaitLeader();
        List<ServerProcess> others =
                ensemble.peers.stream().filter(peer -> peer != leader).toList();
        FluxkeeperClient unnumbered = ensemble.connectTo(leader);
        FluxkeeperClient numbered = FluxkeeperClient.builder()
                .singleSession()
                .addresses(leader.clientAddress, others.get(0).clientAddress, others.get(1).clientAddress)
                .sessionTimeout(Duration.ofSeconds(20))
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        others.forEach(ServerProcess::pause);

        CompletableFuture<ServerReply.Created> once = numbered.raw()
                .create("/tail/once-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .toFuture();
        CompletableFuture<ServerReply.Created> lost =
                unnumbered.raw().create("/tail/lost-for-good", null).toFuture();
        Awaitility.await("the leader's journal has the write")
                .pollInterval(Duration.ofMillis(50))
                .until(() -> contains(leader.data(), "/tail/lost-for-good"));
        leader.kill();
        others.forEach(ServerProcess::kill);
        others.forEach(ServerProcess::start);
        others.forEach(ensemble::awaitServing);
        client.raw().set("/tail", bytes("after")).block(SOON);
        leader.start();
        ensemble.awaitServing(leader);

        // Multi-Paxos does not truncate: a higher ballot supersedes the accepted entries.
        String way = ProcessEnsemble.CONSENSUS.equals("zab") ? "TRUNC to" : "DIFF from";
        assertThat(leader.outputSinceStart())
                .containsPattern(
                        "peer " + leader.id + ": synchronised with leader \\d by " + way + " \\d+:\\d+, \\d+ entries");
        assertThatThrownBy(lost::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(once.join().path().value()).startsWith("/tail/once-");
        assertSameTrees("/tail");
        assertThat(client.raw().children("/tail").block(SOON).names())
                .containsExactly(once.join().path().value().substring("/tail/".length()));
        unnumbered.close().block(SOON);
        numbered.close().block(SOON);
    }

    private static ServerProcess follower() {
        ServerProcess leader = ensemble.awaitLeader();
        return ensemble.peers.stream()
                .filter(peer -> peer != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Ensures that no sessionless write is sent to the killed peer, because its outcome would be unknown. */
    private static void killAndMoveOn(ServerProcess peer) {
        peer.kill();
        client.raw().sync().block(SOON); // the read is retried on another peer
    }

    private static void awaitProgress(Writer writer, int count) {
        long goal = writer.acknowledged() + count;
        Awaitility.await("writes go on")
                .pollInterval(Duration.ofMillis(5))
                .until(() -> writer.acknowledged() >= goal || !writer.errors.isEmpty());
        assertThat(writer.errors).isEmpty();
    }

    private static void awaitRole(ServerProcess peer, String role) {
        Awaitility.await("peer " + peer.id + " is " + role)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> ensemble.status(peer)
                        .map(ServerReply.Status::role)
                        .filter(role::equals)
                        .isPresent());
    }

    private static void assertSameTrees(String top) {
        List<TreeMap<String, String>> trees = ensemble.peers.stream()
                .map(peer -> {
                    FluxkeeperClient own = ensemble.connectTo(peer);
                    own.raw().sync().block(SOON);
                    TreeMap<String, String> tree = new TreeMap<>();
                    collect(own, top, tree);
                    own.close().block(SOON);
                    return tree;
                })
                .toList();
        assertThat(trees.get(1)).isEqualTo(trees.get(0));
        assertThat(trees.get(2)).isEqualTo(trees.get(0));
    }

    private static void collect(FluxkeeperClient own, String path, TreeMap<String, String> tree) {
        tree.put(path, own.raw().exists(path).block(SOON) + " " + text(own, path));
        for (String name : own.raw().children(path).block(SOON).names()) {
            collect(own, path + "/" + name, tree);
        }
    }

    private static String text(FluxkeeperClient own, String path) {
        byte[] data = own.raw().get(path).block(SOON).data();
        return data == null ? "null" : new String(data, StandardCharsets.US_ASCII);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static boolean contains(Path data, String text) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void delete(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
