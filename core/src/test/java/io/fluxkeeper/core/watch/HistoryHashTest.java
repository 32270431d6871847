package io.fluxkeeper.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A position belongs to one history. In these tests, the client returns to a service that was wiped or restored from a
 * backup, and whose zxid may be lower or higher than the position.
 */
@ParameterizedClass(name = "transactions say their history: {0}")
@ValueSource(booleans = {true, false})
@Tag("slow")
class HistoryHashTest {
    /**
     * A log this small has one change per block; the hash of a transaction without a recorded one is derived from its
     * block.
     */
    private static final int SMALL_LOG = 16;

    private final WatchFixture before = new WatchFixture();
    private final WatchFixture after = new WatchFixture();
    private final boolean saysHistory;

    HistoryHashTest(boolean saysHistory) {
        this.saysHistory = saysHistory;
        before.saysHistory = saysHistory;
        after.saysHistory = saysHistory;
    }

    /** The position of a watch that has seen all changes of the old service. */
    private ChangePosition seen() {
        before.watch(99, "/", WatchScope.SUBTREE, ChangePosition.after(Zxid.ZERO));
        before.demand(99, 1_000);
        return ChangePosition.after(before.last(), before.histories.get(99L));
    }

    private void resume(long id, ChangePosition from) {
        after.watch(id, "/", WatchScope.SUBTREE, from);
        after.demand(id, 1_000);
        after.ticks(1);
        after.catchUp();
    }

    private void observe(long id, ChangePosition from, @Nullable Zxid atLeast) {
        after.watches.subscribe(
                7,
                id,
                new ClientRequest.Observe(ZnodePath.of("/a"), null, from, null, true, null, atLeast),
                List.of(Identity.ANYONE),
                false);
        after.demand(id, 1_000);
        after.ticks(1);
        after.catchUp();
    }

    private static void sameBeginning(WatchFixture... scenes) {
        for (WatchFixture scene : scenes) {
            scene.at(1_000);
            scene.creates("/a");
            scene.creates("/a/b");
        }
    }

    @Test
    void watchFromAPositionAheadOfTheEnsembleFailsWithOtherHistory() {
        sameBeginning(before, after);
        before.sets("/a", "lost");
        resume(1, ChangePosition.after(before.last()));
        assertThat(after.ended.get(1L).code()).isEqualTo(ErrorCode.OTHER_HISTORY);
        assertThat(after.ended.get(1L).message())
                .isEqualTo(
                        "The client has seen a different history up to 1:3: this ensemble was recreated, restored from a backup"
                                + " or recovered with data loss. Its latest zxid on this peer is 1:2."
                                + " Read the current state and watch from there");
        assertThat(after.items(1)).isEmpty();
    }

    @Test
    void watchFromADivergedPositionFailsWithOtherHistory() {
        sameBeginning(before, after);
        before.sets("/a", "lost");
        after.at(2_000);
        after.sets("/a", "new");
        after.sets("/a", "newer");
        resume(1, seen());
        assertThat(after.ended.get(1L).code()).isEqualTo(ErrorCode.OTHER_HISTORY);
    }

    @Test
    void watchFailsWithOtherHistoryIfOnlyADeletionWasLost() {
        sameBeginning(before, after);
        before.deletes("/a/b");
        after.at(2_000);
        after.sets("/a/b", "still here");
        resume(1, seen());
        assertThat(after.ended.get(1L).code()).isEqualTo(ErrorCode.OTHER_HISTORY);
    }

    @Test
    void watchFromBeforeTheDivergenceResumesWithoutGaps() {
        sameBeginning(before, after);
        ChangePosition seen = seen();
        before.sets("/a", "lost");
        after.at(2_000);
        after.sets("/a", "new");
        resume(1, seen);
        assertThat(after.ended).isEmpty();
        assertThat(after.paths(1)).containsExactly("/a");
    }

    /**
     * Applications may have stored positions without a history hash; these are valid once the service has reached them.
     */
    @Test
    void positionWithoutAHistoryHashIsAcceptedOnceReached() {
        sameBeginning(before, after);
        after.sets("/a", "new");
        resume(1, ChangePosition.after(Zxid.of(1, 2)));
        assertThat(after.ended).isEmpty();
        assertThat(after.paths(1)).containsExactly("/a");
    }

    @Test
    void observationFromADivergedPositionResetsToTheCurrentState() {
        sameBeginning(before, after);
        before.sets("/a", "lost");
        before.sets("/a", "lost too");
        observe(1, ChangePosition.after(before.last()), before.last());
        after.at(2_000);
        after.sets("/a", "new");
        after.sets("/a", "newer");
        observe(2, seen(), before.last());
        for (long id = 1; id <= 2; id++) {
            assertThat(after.items(id).stream()
                            .map(item -> item.getClass().getSimpleName())
                            .limit(4))
                    .as("observation %s", id)
                    .containsExactly("Reset", "Present", "Present", "Exact");
        }
        assertThat(after.paths(1)).containsExactly("/a", "/a");
    }

    /** The client has seen more of the lost history through other requests. */
    @Test
    void observationAtAValidPositionResumesDespiteAHigherSeenZxid() {
        sameBeginning(before, after);
        ChangePosition seen = seen();
        observe(1, seen, Zxid.of(5, 1));
        after.sets("/a", "new");
        assertThat(after.items(1).get(0)).isInstanceOf(WatchItem.Started.class);
        assertThat(after.paths(1)).containsExactly("/a");
    }

    @Test
    void newWatchMissesNothingDespiteAHigherSeenZxid() {
        sameBeginning(after);
        after.watches.subscribe(
                7,
                1,
                new ClientRequest.Watch(
                        ZnodePath.of("/a"), WatchScope.ZNODE, null, null, null, null, false, true, null, Zxid.of(5, 1)),
                List.of(Identity.ANYONE),
                false);
        after.demand(1, 10);
        after.sets("/a", "new");
        after.ticks(1);
        after.catchUp();
        assertThat(after.paths(1)).containsExactly("/a");
    }

    /** The service is ahead of this peer, which will catch up. */
    @Test
    void laggingPeerIsNotMistakenForADifferentHistory() {
        sameBeginning(before, after);
        before.sets("/a", "seen elsewhere");
        after.serviceIsAt = before.last();
        resume(1, seen());
        assertThat(after.ended).isEmpty();
        after.sets("/a", "seen elsewhere");
        after.sets("/a", "new");
        after.catchUp();
        assertThat(after.ended).isEmpty();
        assertThat(after.changed(1)).extracting(WatchItem.Changed::zxid).containsExactly(after.last());
    }

    /** Transactions without a history hash cannot distinguish this case. */
    @Test
    void divergenceFollowedByIdenticalDeletesIsDetectedByTheHistoryHash() {
        WatchFixture[] services = {
            new WatchFixture(WatchFixture.BOUNDS, SMALL_LOG, 1 << 24),
            new WatchFixture(WatchFixture.BOUNDS, SMALL_LOG, 1 << 24)
        };
        sameBeginning(services);
        for (int i = 0; i < services.length; i++) {
            services[i].saysHistory = saysHistory;
            services[i].at(2_000 + i);
            services[i].sets("/a", "of service " + i);
            services[i].watch(1, "/", WatchScope.SUBTREE, null);
            services[i].demand(1, 1_000);
            services[i].creates("/a/c", "/a/d", "/a/e");
            services[i].deletes("/a/c");
            services[i].deletes("/a/d");
            services[i].deletes("/a/e");
        }
        ChangePosition seen = ChangePosition.after(services[0].last(), services[0].histories.get(1L));
        services[1].watch(2, "/", WatchScope.SUBTREE, seen);
        services[1].demand(2, 1_000);
        assertThat(services[1].ended.values())
                .extracting(Refused::code)
                .isEqualTo(saysHistory ? List.of(ErrorCode.OTHER_HISTORY) : List.of());
        services[0].watch(2, "/", WatchScope.SUBTREE, seen);
        services[0].demand(2, 1_000);
        assertThat(services[0].ended).isEmpty();
    }

    /**
     * Every position issued from the in-memory log is recognized in the stored log after a restart. This includes
     * positions from before transactions recorded a history hash, whichever block that began in.
     */
    @Test
    void everyIssuedPositionIsRecognizedAfterARestart() {
        for (long seed = 1; seed <= 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int raisedAt = random.nextInt(60);
            WatchFixture scene = new WatchFixture(WatchFixture.BOUNDS, 10_000, 16 << 10);
            scene.saysHistory = false;
            sameBeginning(scene);
            scene.watch(1, "/", WatchScope.SUBTREE, null);
            scene.watches.demand(1, Long.MAX_VALUE);
            scene.catchUp();
            List<ChangePosition> told = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                scene.saysHistory = saysHistory && i >= raisedAt;
                if (random.nextInt(4) == 0) {
                    scene.creates("/a/" + i, "/a/" + i + "/c");
                    scene.deletes("/a/" + i + "/c");
                    scene.deletes("/a/" + i);
                } else {
                    scene.sets("/a", "again");
                }
                told.add(ChangePosition.after(scene.last(), scene.histories.get(1L)));
            }
            ChangeLog restored = new ChangeLog(10_000, 16 << 10);
            scene.rows.forEach((key, value) -> restored.restore(key, value, WatchFixture.NO_HASH));
            WatchFixture restarted = new WatchFixture(WatchFixture.BOUNDS, restored, scene);
            for (int i = 0; i < told.size(); i++) {
                restarted.watch(i, "/", WatchScope.SUBTREE, told.get(i));
                restarted.demand(i, 1_000);
            }
            assertThat(restarted.ended).as("seed %s", seed).isEmpty();
        }
    }
}
