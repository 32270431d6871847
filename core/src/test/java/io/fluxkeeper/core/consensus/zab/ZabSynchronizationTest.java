package io.fluxkeeper.core.consensus.zab;

import static io.fluxkeeper.core.consensus.zab.ZabScript.ONE;
import static io.fluxkeeper.core.consensus.zab.ZabScript.after;
import static io.fluxkeeper.core.consensus.zab.ZabScript.bond;
import static io.fluxkeeper.core.consensus.zab.ZabScript.history;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast.Availability;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** DIFF, TRUNC and SNAP, and their flow control. */
class ZabSynchronizationTest {
    private static final ZabLimits NOTHING_KEPT =
            new ZabLimits(300, 300, 2_000, 0, 0, 2_000, 1_000, 100_000, Zxid.COUNTER_MAX);
    private static final ReplicatedEntry[] LEADERS =
            history(Zxid.of(1, 1), Zxid.of(1, 2), Zxid.of(1, 3), Zxid.of(3, 1));

    /**
     * Creates a leader of epoch 4 or later with {@link #LEADERS}, and has it answer a follower whose log ends there.
     */
    private static ZabScript leaderTold(ReplicatedEntry followersLast) {
        ZabScript leader = ZabScript.peer(3, 3, 3, LEADERS).electSelf(ONE, 3).persistAll();
        leader.receive(ONE, new ZabMessage.AckEpoch(bond(4), true, 2, followersLast.zxid(), followersLast.chain()));
        return leader;
    }

    @Test
    void caughtUpFollowerGetsAnEmptyDiff() {
        ZabScript leader = leaderTold(LEADERS[3]);

        assertThat(leader.sent(ZabMessage.Diff.class)).hasSize(1);
        assertThat(leader.sent(ZabMessage.Proposals.class)).isEmpty();
        assertThat(leader.sent(ZabMessage.NewLeader.class)).hasSize(1);
    }

    @Test
    void aFollowerThatIsBehindGetsTheRestAsDiff() {
        ZabScript leader = leaderTold(LEADERS[1]);

        assertThat(leader.sent(ZabMessage.Diff.class))
                .containsExactly(new ZabMessage.Diff(bond(4), Zxid.of(1, 2), LEADERS[1].chain()));
        assertThat(leader.sent(ZabMessage.Proposals.class))
                .flatExtracting(ZabMessage.Proposals::entries)
                .containsExactly(LEADERS[2], LEADERS[3]);
    }

    @Test
    void divergentFollowerTailIsTruncatedToTheLeadersPrecedingEntry() {
        ReplicatedEntry own = after(LEADERS[2], Zxid.of(2, 1));
        ZabScript leader = leaderTold(own);
        assertThat(leader.sent(ZabMessage.Trunc.class))
                .containsExactly(new ZabMessage.Trunc(bond(4), Zxid.of(1, 3), LEADERS[2].chain()));
        assertThat(leader.sent(ZabMessage.Proposals.class)).isEmpty();

        leader.receive(ONE, new ZabMessage.SyncProgress(bond(4), Zxid.of(1, 3)));

        assertThat(leader.sent(ZabMessage.Proposals.class))
                .flatExtracting(ZabMessage.Proposals::entries)
                .containsExactly(LEADERS[3]);
        assertThat(leader.sent(ZabMessage.NewLeader.class)).hasSize(1);
    }

    @Test
    void truncIsRetriedAtTheLowerZxidThatTheFollowerNames() {
        ReplicatedEntry own = after(LEADERS[1], Zxid.of(2, 1));
        ZabScript leader = leaderTold(own);

        leader.receive(ONE, new ZabMessage.TruncRefused(bond(4), Zxid.of(1, 2), LEADERS[1].chain()));

        assertThat(leader.sent(ZabMessage.Trunc.class))
                .extracting(ZabMessage.Trunc::to)
                .containsExactly(Zxid.of(1, 3), Zxid.of(1, 2));
    }

    @Test
    void followerWithoutACommonZxidGetsASnapshot() {
        ZabScript leader = leaderTold(after(LEADERS[1], Zxid.of(2, 1)));

        leader.receive(ONE, new ZabMessage.TruncRefused(bond(4), null, 0));

        assertThat(leader.host.traced(Effect.PinSnapshot.class)).hasSize(1);
    }

    @Test
    void r9_differentEntryAtTheSameZxidTriggersASnapshot() {
        ReplicatedEntry foreign = ReplicatedEntry.after(Zxid.of(1, 1), 99, Zxid.of(1, 2), ZabCluster.bytes("foreign"));

        ZabScript leader = leaderTold(foreign);

        assertThat(leader.host.traced(Effect.PinSnapshot.class)).hasSize(1);
    }

    @Test
    void followerRejectsTruncToAnUnknownZxidAndNamesOneItHas() {
        ReplicatedEntry[] mine = history(Zxid.of(1, 1), Zxid.of(1, 2), Zxid.of(2, 1));
        ZabScript follower = ZabScript.peer(1, 2, 2, mine).elect(ZabScript.THREE, 3, Zxid.of(3, 1));
        follower.receive(ZabScript.THREE, new ZabMessage.LeaderInfo(bond(4))).persistAll();

        follower.receive(ZabScript.THREE, new ZabMessage.Trunc(bond(4), Zxid.of(1, 3), LEADERS[2].chain()));

        assertThat(follower.sent(ZabMessage.TruncRefused.class))
                .containsExactly(new ZabMessage.TruncRefused(bond(4), Zxid.of(1, 2), mine[1].chain()));
    }

    @Test
    void truncationAndNewEntriesArePersistedInOneBatchAtNewLeader() {
        ReplicatedEntry[] mine = history(Zxid.of(1, 1), Zxid.of(1, 2), Zxid.of(1, 3), Zxid.of(2, 1));
        ZabScript follower = ZabScript.peer(1, 2, 2, mine).elect(ZabScript.THREE, 3, Zxid.of(3, 1));
        follower.receive(ZabScript.THREE, new ZabMessage.LeaderInfo(bond(4))).persistAll();
        follower.receive(ZabScript.THREE, new ZabMessage.Trunc(bond(4), Zxid.of(1, 3), LEADERS[2].chain()));
        assertThat(follower.sent(ZabMessage.SyncProgress.class))
                .containsExactly(new ZabMessage.SyncProgress(bond(4), Zxid.of(1, 3)));
        follower.receive(ZabScript.THREE, new ZabMessage.Proposals(bond(4), List.of(LEADERS[3])));
        follower.forget();

        follower.receive(ZabScript.THREE, new ZabMessage.NewLeader(bond(4), Zxid.of(3, 1), LEADERS[3].chain()));

        assertThat(follower.host.traced(Effect.Persist.class))
                .extracting(Effect.Persist::record)
                .containsExactly(
                        new DurableRecord.TruncateAfter(Zxid.of(1, 3)),
                        new DurableRecord.Append(LEADERS[3]),
                        new DurableRecord.Epochs(4, 4));
        assertThat(follower.host.traced(Effect.Synchronized.class))
                .containsExactly(new Effect.Synchronized(ZabScript.THREE, Effect.SyncMode.TRUNC, Zxid.of(1, 3), 1));
    }

    @Test
    void followerReportsItsSyncModeAfterSyncing() {
        ZabCluster cluster = ZabCluster.serving(3);
        BroadcastHost late = cluster.follower();
        cluster.commit("before");
        Zxid had = late.broadcast().lastLogged();
        cluster.crash(late);
        cluster.commit("a");
        cluster.commit("b");
        late.trace.clear();

        cluster.restart(late);
        cluster.runUntil("all serve", cluster::allServe);

        assertThat(late.traced(Effect.Synchronized.class))
                .containsExactly(new Effect.Synchronized(cluster.leader().id(), Effect.SyncMode.DIFF, had, 2));
    }

    @Test
    void uncommittedEntryIsTruncatedWhenTheOldLeaderRejoins() {
        ZabCluster cluster = ZabCluster.serving(3);
        cluster.commit("kept");
        BroadcastHost old = cluster.leader();
        cluster.isolate(old);
        old.propose("lost");
        cluster.settle();
        cluster.runUntil(
                "the others serve",
                () -> cluster.hosts().stream().filter(host -> host != old).allMatch(BroadcastHost::isServing));
        cluster.commit("new");

        cluster.healAll();
        cluster.runUntil("all agree", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(old.traced(Effect.Persist.class))
                .extracting(Effect.Persist::record)
                .anyMatch(DurableRecord.TruncateAfter.class::isInstance);
        assertThat(old.applied()).hasSize(2);
    }

    private static ZabCluster farBehind() {
        ZabCluster cluster = new ZabCluster(3, ZabCluster.TIMING, NOTHING_KEPT);
        cluster.serve();
        BroadcastHost late = cluster.follower();
        cluster.crash(late);
        for (int i = 0; i < 20; i++) {
            cluster.commit("x" + i);
            cluster.hosts().stream().filter(BroadcastHost::isUp).forEach(BroadcastHost::checkpoint);
        }
        return cluster;
    }

    /** Returns the peer that is down. */
    private static BroadcastHost late(ZabCluster cluster) {
        return cluster.hosts().stream().filter(host -> !host.isUp()).findFirst().orElseThrow();
    }

    @Test
    void followerBehindTheRetainedLogGetsASnapshotAndLaterEntries() {
        ZabCluster cluster = farBehind();
        BroadcastHost late = late(cluster);
        late.trace.clear();
        late.fetchHeld = true;
        cluster.restart(late);
        cluster.runUntil(
                "it fetches", () -> !late.traced(Effect.FetchSnapshot.class).isEmpty());
        for (int i = 0; i < 5; i++) {
            cluster.commit("during" + i);
            cluster.leader().checkpoint();
        }
        late.fetchHeld = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());

        List<Effect> installed = late.trace.stream()
                .filter(effect -> effect instanceof Effect.Persist persist
                                && persist.record() instanceof DurableRecord.SnapshotInstalled
                        || effect instanceof Effect.InstallSnapshot
                        || effect instanceof Effect.Deliver)
                .limit(3)
                .toList();
        assertThat(installed.get(0)).isInstanceOf(Effect.Persist.class);
        assertThat(installed.get(1)).isInstanceOf(Effect.InstallSnapshot.class);
        assertThat(late.applied()).hasSize(25);
        assertThat(late.traced(Effect.Synchronized.class))
                .extracting(Effect.Synchronized::mode)
                .containsExactly(Effect.SyncMode.SNAP);
        assertThat(cluster.leader().traced(Effect.ReleaseSnapshot.class)).isNotEmpty();
    }

    @Test
    void r10_logAfterThePinnedSnapshotIsRetainedDuringTransfer_ZOOKEEPER_3104() {
        ZabCluster cluster = farBehind();
        BroadcastHost late = late(cluster);
        late.fetchHeld = true;
        BroadcastHost leader = cluster.leader();
        leader.trace.clear();
        cluster.restart(late);
        cluster.runUntil(
                "it fetches", () -> !late.traced(Effect.FetchSnapshot.class).isEmpty());
        // Exceeds the window, so most entries wait in the leader's log, which retains them only for this follower.
        for (int i = 0; i < 20; i++) {
            cluster.commit("during" + i);
            leader.checkpoint();
        }

        late.fetchHeld = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
        assertThat(leader.traced(Effect.PinSnapshot.class)).hasSize(1);
        assertThat(leader.traced(Effect.Disconnect.class)).isEmpty();
    }

    @Test
    void r10_logIsRetainedUntilTheFollowerCatchesUpAfterSnapshotInstall() {
        ZabCluster cluster = farBehind();
        BroadcastHost late = late(cluster);
        BroadcastHost leader = cluster.leader();
        leader.trace.clear();
        late.fetchHeld = true;
        cluster.restart(late);
        cluster.runUntil(
                "it fetches", () -> !late.traced(Effect.FetchSnapshot.class).isEmpty());
        late.diskHeld = true;
        late.fetchHeld = false;
        for (int i = 0; i < 20; i++) {
            cluster.commit("during" + i);
            leader.checkpoint();
        }

        late.diskHeld = false;
        cluster.runUntil("all serve", () -> {
            leader.checkpoint();
            return cluster.allServe() && cluster.allDelivered();
        });
        assertThat(leader.traced(Effect.Disconnect.class)).isEmpty();
        assertThat(leader.traced(Effect.PinSnapshot.class)).hasSize(1);
    }

    @Test
    void snapshotTransferTimesOutOnlyWithoutProgress() {
        ZabCluster cluster = farBehind();
        BroadcastHost late = late(cluster);
        late.fetchHeld = true;
        cluster.restart(late);
        cluster.runUntil(
                "it fetches", () -> !late.traced(Effect.FetchSnapshot.class).isEmpty());
        BroadcastHost leader = cluster.leader();
        leader.trace.clear();

        for (int i = 0; i < 3; i++) {
            cluster.ticks(ZabCluster.TIMING.stateTransferTicksMax() / 2);
            leader.handle(new Input.SnapshotProgress());
            late.handle(new Input.SnapshotProgress());
        }
        assertThat(leader.traced(Effect.ReleaseSnapshot.class)).isEmpty();

        cluster.ticks(ZabCluster.TIMING.stateTransferTicksMax() + 1);

        assertThat(leader.traced(Effect.ReleaseSnapshot.class)).isNotEmpty();
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void inFlightProposalsPerFollowerAreLimitedToTheWindow() {
        ZabLimits window = new ZabLimits(200, 200, 100_000, 100, 10_000, 100_000, 1_000, 100_000, Zxid.COUNTER_MAX);
        ZabCluster cluster = new ZabCluster(3, ZabCluster.TIMING, window);
        cluster.serve();
        BroadcastHost leader = cluster.leader();
        leader.trace.clear();

        for (int i = 0; i < 50; i++) {
            leader.broadcast().propose(ZabCluster.bytes("x" + i), leader);
        }
        leader.handle(new Input.EndOfBatch());

        // 50 bytes per entry; two followers.
        assertThat(leader.sent(ZabMessage.Proposals.class))
                .flatExtracting(ZabMessage.Proposals::entries)
                .hasSize(2 * (200 / 50));
        cluster.settle();
        assertThat(cluster.canonical()).hasSize(50);
    }

    @Test
    void aLongDiffIsCutIntoMessagesThatFitAFrame() {
        ZabLimits small = new ZabLimits(4_000, 150, 100_000, 1_000, 100_000, 100_000, 1_000, 100_000, Zxid.COUNTER_MAX);
        ZabCluster cluster = new ZabCluster(3, ZabCluster.TIMING, small);
        cluster.serve();
        BroadcastHost late = cluster.follower();
        cluster.crash(late);
        for (int i = 0; i < 40; i++) {
            cluster.commit("x" + i);
        }
        BroadcastHost leader = cluster.leader();
        leader.trace.clear();

        cluster.restart(late);
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());

        // 50 bytes per entry.
        assertThat(leader.sent(ZabMessage.Proposals.class))
                .hasSizeGreaterThan(10)
                .allSatisfy(message -> assertThat(message.entries()).hasSizeLessThanOrEqualTo(3));
        assertThat(late.traced(Effect.InstallSnapshot.class)).isEmpty();
    }

    @Test
    void windowStillCountsInFlightEntriesTrimmedFromTheLog() {
        ZabCluster cluster = new ZabCluster(3, ZabCluster.TIMING, NOTHING_KEPT);
        cluster.serve();
        BroadcastHost leader = cluster.leader();
        BroadcastHost slow = cluster.follower();
        slow.diskHeld = true;
        leader.trace.clear();

        for (int i = 0; i < 20; i++) {
            cluster.commit("x" + i);
            leader.checkpoint();
        }

        assertThat(leader.traced(Effect.Send.class))
                .filteredOn(send -> send.to().equals(slow.id()) && send.message() instanceof ZabMessage.Proposals)
                .hasSizeLessThanOrEqualTo(300 / 50);
        assertThat(leader.traced(Effect.Disconnect.class))
                .anySatisfy(effect ->
                        assertThat(effect.reason()).contains("fell behind: the leader no longer retains the log"));

        slow.diskHeld = false;
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());
    }

    @Test
    void aProposalIsRefusedWhenTooMuchIsInFlight() {
        ZabLimits few = new ZabLimits(1000, 1000, 5000, 0, 0, 5000, 2, 10_000, Zxid.COUNTER_MAX);
        ZabCluster cluster = new ZabCluster(3, ZabCluster.TIMING, few);
        cluster.serve();
        BroadcastHost leader = cluster.leader();
        leader.propose("1");
        leader.propose("2");

        assertThat(leader.broadcast().availability()).isEqualTo(Availability.FULL);
        assertThat(leader.propose("3")).isNull();
        cluster.settle();
        assertThat(leader.propose("3")).isNotNull();
    }

    @Test
    void diffTooLargeToStageFallsBackToASnapshot() {
        requireStateForTwentyEntries(
                new ZabLimits(100, 100, 400, 100, 100_000, 100_000, 1_000, 100_000, Zxid.COUNTER_MAX));
    }

    /** With a small heap the in-memory log is small, and the follower has no room for a second copy of it. */
    @Test
    void diffOverHalfOfTheRetainedLogFallsBackToASnapshot() {
        requireStateForTwentyEntries(
                new ZabLimits(100, 100, 100_000, 100, 1_000, 1_000, 1_000, 100_000, Zxid.COUNTER_MAX));
    }

    private static void requireStateForTwentyEntries(ZabLimits small) {
        ZabCluster cluster = new ZabCluster(3, ZabCluster.TIMING, small);
        cluster.serve();
        BroadcastHost late = cluster.follower();
        cluster.crash(late);
        for (int i = 0; i < 20; i++) {
            cluster.commit("x" + i);
        }
        late.trace.clear();

        cluster.restart(late);
        cluster.runUntil("all serve", () -> cluster.allServe() && cluster.allDelivered());

        assertThat(late.traced(Effect.InstallSnapshot.class)).hasSize(1);
    }
}
