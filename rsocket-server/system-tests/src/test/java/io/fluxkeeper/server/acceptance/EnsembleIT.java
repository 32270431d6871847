package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.ThreadReference;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EnsembleIT extends Installation {
    /** An isolated peer stops waiting for the others after ten times initTicks, which is 30 seconds by default. */
    private static final Duration PROMISED_RECOVERY = Duration.ofSeconds(25);

    /** The process waits for {@code shutdownTimeout} plus five seconds, which is 15 seconds by default. */
    private static final Duration PROMISED_STOP = Duration.ofSeconds(14);

    private static final int LEADING = 2;

    @Test
    @ChecksKeys({
        "id",
        "ensemble",
        "tls.peers",
        "timing.tickTime",
        "timing.pingTicks",
        "timing.syncTicks",
        "mailbox.liveInputsMax"
    })
    void peersConnectOverTlsAndHonorTimingSettings() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path ca = certificates.ca();
        Path certificate = certificates.of("peer");
        List<LaunchedPeer> peers = ensemble(
                2,
                peer -> peer.debuggable()
                        .set("tls.peers", "required")
                        .set("tls.clients", "off")
                        .set("tls.ca", ca)
                        .set("tls.certificate", certificate)
                        .set("timing.tickTime", "10ms")
                        .set("timing.pingTicks", 1)
                        .set("timing.syncTicks", 1_000)
                        .set("timing.initTicks", 1_000)
                        .set("timing.diskStallTicks", 1_000)
                        .set("mailbox.liveInputsMax", 50)
                        .set("replica.thread", "own"));
        startAll(peers);
        LaunchedPeer leader = leaderOf(peers);
        LaunchedPeer follower = peers.get(1 - peers.indexOf(leader));
        follower.api().create("/a", 0);

        assertThat(peers.get(1).standardOutput()).contains("peer 2:");
        String peerPort = leader.standardOutput().replaceAll("(?s).*peers at ([0-9.:]+).*", "$1");
        assertThat(run(Launcher.jdkTool("keytool"), "-printcert", "-sslserver", peerPort)
                        .output())
                .contains("CN=peer");

        await().alias("more than 40 pings a second, where either default allows 25")
                .until(() -> {
                    long start = System.nanoTime();
                    double frames = leader.metric("fluxkeeper_peer_frames_total", "direction=\"out\"");
                    Thread.sleep(QUIET.toMillis());
                    frames = leader.metric("fluxkeeper_peer_frames_total", "direction=\"out\"") - frames;
                    return frames / ((System.nanoTime() - start) / 1e9) > 40;
                });

        try (Debugger debugger = leader.debugger()) {
            ThreadReference replica = debugger.suspend("fluxkeeper-replica");
            await().alias("the follower tolerates a silent leader")
                    .during(QUIET)
                    .until(() -> follower.metric("fluxkeeper_serving") == 1);
            await().until(() -> {
                follower.api()
                        .sendMany(10, "znode.set", "{'path':'/a'}")
                        .onErrorComplete()
                        .subscribe();
                return leader.metric("fluxkeeper_mailbox_refused_total", "lane=\"live\"") > 0;
            });
            replica.resume();
        }
    }

    @Test
    @ChecksKeys({"consensus", "history.entriesKept", "timing.diskStallTicks", "acceptLoss", "timing.initTicks"})
    void peersFailAndReturn() throws Exception {
        List<LaunchedPeer> peers = ensemble(
                3,
                peer -> peer.debuggable()
                        .set("consensus", "multi-paxos")
                        .set("history.entriesKept", 0)
                        .set("store.commitInterval", "50ms")
                        .set("timing.diskStallTicks", 40));
        startAll(peers);
        LaunchedPeer leader = leaderOf(peers);
        LaunchedPeer follower = peers.get((peers.indexOf(leader) + 1) % peers.size());
        leader.api().create("/a", 0);

        follower.kill();
        double commits = leader.metric("fluxkeeper_store_commit_seconds_count");
        await().until(() -> {
            leader.api().set("/a", 1);
            return leader.metric("fluxkeeper_store_commit_seconds_count") > commits + 5;
        });
        assertThat(follower.set("consensus", "zab").launch().exitCode()).isOne();
        assertThat(follower.log()).containsIgnoringCase("paxos");
        follower.set("consensus", "multi-paxos").start();
        assertThat(follower.metric("fluxkeeper_sync_total", "mode=\"SNAP\"")).isPositive();

        LaunchedPeer stalled = leaderOf(peers);
        try (Debugger debugger = stalled.debugger()) {
            debugger.suspend("fluxkeeper-journal");
            stalled.api().send("znode.set", "{'path':'/a'}").onErrorComplete().subscribe();
            await().untilAsserted(() -> assertThat(stalled.log()).containsPattern("stalled for [45]\\d ticks"));
        }

        for (LaunchedPeer peer : peers) {
            peer.kill();
        }
        leader.set("acceptLoss", true)
                .set("timing.pingTicks", 2)
                .set("timing.syncTicks", 6)
                .set("timing.initTicks", 6);
        leader.launch().awaitListening();
        await().atMost(PROMISED_RECOVERY).until(() -> leader.metric("fluxkeeper_serving") == 1);
        leader.api().set("/a", 1);
    }

    @Test
    @ChecksKeys("found")
    void twoOfThreePeersBootstrapAnEnsemble() throws Exception {
        List<LaunchedPeer> peers = ensemble(3, peer -> peer.set("found", "1,2").set("timing.tickTime", "10ms"));

        startAll(peers.subList(0, 2));

        assertThat(peers.get(0).log() + peers.get(1).log()).contains("LEADING");
    }

    @Test
    @ChecksKeys("shutdownTimeout")
    void peerStopsAfterItsTimeoutIfLeaderTransferFails() throws Exception {
        LaunchedPeer peer = peer().debuggable()
                .set("replica.thread", "own")
                .set("shutdownTimeout", "0s")
                .start();

        peer.debugger().suspend("fluxkeeper-replica");

        assertThat(peer.requestStop()).succeedsWithin(PROMISED_STOP);
    }

    /** Creates the peers without starting them. */
    private List<LaunchedPeer> ensemble(int size, UnaryOperator<LaunchedPeer> configure) throws IOException {
        List<LaunchedPeer> peers = new ArrayList<>();
        List<String> members = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            LaunchedPeer peer = configure.apply(peer().set("id", id));
            peers.add(peer);
            members.add(id + "=127.0.0.1:" + port() + ":" + peer.clientPort);
        }
        peers.forEach(peer -> peer.set("ensemble", String.join(",", members)));
        return peers;
    }

    private static void startAll(List<LaunchedPeer> peers) throws IOException {
        for (LaunchedPeer peer : peers) {
            peer.launch();
        }
        peers.forEach(LaunchedPeer::awaitServing);
    }

    private static LaunchedPeer leaderOf(List<LaunchedPeer> peers) {
        return await().until(
                        () -> {
                            for (LaunchedPeer peer : peers) {
                                if (peer.metric("fluxkeeper_role") == LEADING
                                        && peer.metric("fluxkeeper_serving") == 1) {
                                    return peer;
                                }
                            }
                            return null;
                        },
                        Objects::nonNull);
    }
}
