package io.fluxkeeper.core.undo;

import static io.fluxkeeper.core.undo.UndoHarness.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the undo log of semantics version 7 keeps, drops and erases. */
@Tag("slow")
class UndoLogTest {
    private static final long BYTES_MAX = 256 << 10;
    private static final long HOUR = 60 * MINUTE;
    private static final List<String> INCOMPLETE = List.of("PAST_INCOMPLETE");

    private final UndoHarness peer = new UndoHarness(BYTES_MAX);

    /** Creates and deletes znodes until they have filled the log several times. */
    private void churn(String pathFormat) {
        for (int i = 0; i < 6_000; i++) {
            peer.put(pathFormat.formatted(i), "x".repeat(100));
            peer.delete(pathFormat.formatted(i));
            assertThat(peer.log().weight()).isLessThanOrEqualTo(BYTES_MAX);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/locks/%d",
                "/lock-%d",
                "/app/lock-%d",
                "/app/jobs/%d/state",
                "/app/config-locks/%d",
                "/app/job-%d/state"
            })
    void aBusySubtreeDoesNotPushOutAQuietOne(String busy) throws IOException {
        peer.put("/app/config/db", "old");
        PointInTime before = peer.put(busy.formatted(-1), "");
        peer.delete("/app/config");

        churn(busy);
        peer.checkpoint();

        assertThat(peer.past("/app/config", before)).containsExactly("/app/config=", "/app/config/db=old");
        assertThat(peer.past("/", before)).isEqualTo(INCOMPLETE);
        assertThat(peer.reach("/app/config", Identity.SUPER).limitedBy()).isNull();
    }

    @Test
    void aLargeDeletionOutlastsSeveralBusySubtrees() throws IOException {
        PointInTime before = null;
        for (int i = 0; i < 200; i++) {
            before = peer.put("/config/" + i, "value");
        }
        peer.delete("/config");

        churn("/a/%d");
        churn("/b/c/%d");
        peer.checkpoint();

        assertThat(peer.past("/config", before)).hasSize(201);
    }

    @Test
    void theReachIsExactlyWhereReadsStartToSucceed() {
        churn("/busy/%d");
        PastReach reach = peer.reach("/", Identity.SUPER);

        assertThat(reach.limitedBy()).isEqualTo(ZnodePath.of("/busy"));
        assertThat(peer.past("/", PointInTime.of(reach.zxid()))).containsExactly("/=", "/busy=");
        assertThat(peer.past("/", PointInTime.of(new Zxid(reach.zxid().value() - 1))))
                .isEqualTo(INCOMPLETE);
    }

    /** Peers of 0.5.0 apply the same transactions. The expected digest is what that release computes. */
    @Test
    void dropsAndMergesExactlyAsTheRelease() {
        SplittableRandom random = new SplittableRandom(7);
        peer.set(SettingDefinition.UNDO_MILLIS, 3 * MINUTE);
        long digests = 0;
        for (int i = 0; i < 12_000; i++) {
            String path = "/" + random.nextInt(30) + "/" + random.nextInt(400);
            peer.put(path, "x".repeat(random.nextBoolean() ? 300 : 10));
            peer.delete(path);
            peer.store.timeMillis += i % 3_000 < 2_990 ? 20 : 17_000;
            digests = 31 * digests + peer.log().digest();
        }

        assertThat(digests).isEqualTo(-4170089322753829455L);
    }

    @Test
    void horizonsAndTheIndexStayBounded() throws IOException {
        UndoHarness large = new UndoHarness(1L << 30);
        for (int i = 0; i < 4_500; i++) {
            String path = "/%d/a/b/c/d/e/f/g".formatted(i);
            large.put(path, "x".repeat(120_000));
            large.put(path, "");
            large.store.timeMillis += 1_000 + MINUTE;
            large.store.tellStore();
        }
        large.checkpoint();

        assertThat(large.store.table(StateTable.UNDO).size()).isBetween(1_000, SealedBlocks.ENTRIES_MAX / 8);
        assertThat(large.store.table(StateTable.UNDO).get(Horizons.KEY))
                .hasSizeBetween(1_000, 64 * Horizons.LABELS_MAX);
    }

    @Test
    void aValueOfAnyAgeIsKeptForTheRetentionTimeAfterItIsReplaced() throws IOException {
        peer.set(SettingDefinition.UNDO_MILLIS, HOUR);
        peer.put("/a", "ancient");
        pass(100 * HOUR);
        PointInTime before = peer.put("/other", "");
        peer.put("/a", "new");

        pass(HOUR - MINUTE);
        assertThat(peer.past("/a", before)).containsExactly("/a=ancient");

        pass(2 * MINUTE);
        peer.checkpoint();
        assertThat(peer.past("/a", before)).isEqualTo(INCOMPLETE);
        assertThat(peer.log().weight()).isZero();
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += MINUTE) {
            peer.store.timeMillis += MINUTE;
            peer.write(StateHarness.check("/", -1));
        }
    }

    @Test
    void aClockThatJumpsAheadAndBackDestroysNothingAndConfusesNoRead() {
        long start = peer.store.timeMillis;
        PointInTime before = peer.put("/a", "first");
        peer.put("/a", "second");
        peer.store.timeMillis += 1_000 * 24 * HOUR;
        peer.put("/created-in-the-future", "x");
        pass(10 * MINUTE);
        peer.store.timeMillis = start + HOUR;
        peer.put("/a", "third");
        peer.store.timeMillis += 5_000;
        peer.put("/a", "fourth");

        assertThat(peer.past("/a", before)).containsExactly("/a=first");
        assertThat(peer.past("/", PointInTime.ofEpochMillis(start + HOUR)))
                .containsExactly("/=", "/a=third", "/created-in-the-future=x");
        assertThat(peer.past("/", PointInTime.ofEpochMillis(start + HOUR - 1))).isEqualTo(INCOMPLETE);
    }

    @Test
    void aHotZnodeKeepsEveryFullMinuteAndSaysWhichVersionsItLacks() {
        UndoHarness hot = new UndoHarness(128 << 20);
        hot.put("/app/hot", "");
        hot.put("/app/config", "first");
        for (hot.store.timeMillis += 9; hot.store.timeMillis < 102 * MINUTE + 50_000; hot.store.timeMillis += 10) {
            hot.put("/app/hot", Long.toString(hot.store.timeMillis));
        }
        hot.put("/app/config", "second");
        hot.store.timeMillis += 1_000;
        PointInTime second = hot.put("/app/hot", "");
        hot.put("/app/config", "third");

        for (long time : List.of(101 * MINUTE, 102 * MINUTE, 102 * MINUTE + 9_000)) {
            assertThat(hot.past("/app/hot", PointInTime.ofEpochMillis(time))).containsExactly("/app/hot=" + time);
        }
        assertThat(hot.past("/app", PointInTime.ofEpochMillis(101 * MINUTE + 30_000)))
                .containsExactly("/app=", "/app/config=first", "/app/hot=NOT_KEPT");
        assertThat(hot.past("/app/config", second)).containsExactly("/app/config=second");
        assertThat(hot.log().weight()).isLessThan(3 * 150L * BriefVersions.PER_MINUTE);
    }

    @Test
    void manyHeartbeatsAreThinnedOutToo() {
        UndoHarness busy = new UndoHarness(128 << 20);
        for (int round = 0; round < 45; round++, busy.store.timeMillis += 2_000) {
            for (int node = 0; node < 200; node++) {
                busy.put("/alive/" + node, "round " + round);
            }
        }

        assertThat(busy.past("/alive/7", PointInTime.ofEpochMillis(101 * MINUTE)))
                .containsExactly("/alive/7=round 29");
        assertThat(busy.past("/alive/7", PointInTime.ofEpochMillis(101 * MINUTE - 10_000)))
                .containsExactly("/alive/7=NOT_KEPT");
    }

    @Test
    void theTimeDuringWhichTheLogWasOffCannotBeRead() throws IOException {
        peer.put("/a", "1");
        peer.set(SettingDefinition.UNDO_MILLIS, 0);
        PointInTime off = peer.put("/b", "1");
        peer.delete("/b");
        peer.set(SettingDefinition.UNDO_MILLIS, HOUR);
        PointInTime on = peer.put("/a", "2");
        peer.put("/a", "3");
        peer.checkpoint();

        assertThat(peer.past("/", off)).isEqualTo(INCOMPLETE);
        assertThat(peer.past("/", on)).containsExactly("/=", "/a=2");
    }

    @Test
    void aPurgeErasesTheSecretFromEveryRowAndKeepsItsNeighbours() throws IOException {
        peer.put("/app/key", "hunter2");
        PointInTime before = peer.put("/app/key2", "neighbour");
        peer.put("/app/key", "hunter2 again");
        peer.delete("/app/key2");
        for (int i = 0; i < 100; i++) {
            peer.put("/app/" + (char) ('\u0400' + i), "");
            peer.put("/app/" + (char) ('\u0400' + i), "");
        }
        peer.checkpoint();

        PointInTime purged = peer.write(
                StateHarness.set("/app/key", "fresh", -1), new RecipeOperation.Purge(ZnodePath.of("/app/key")));
        assertThat(peer.past("/app/key", before)).isEqualTo(INCOMPLETE);
        assertThat(peer.stores("hunter2")).as("in a block with other records").isTrue();
        PurgeScan scan = new PurgeScan();
        for (UndoBlock block; (block = scan.next(peer.log())) != null; scan.finish(block)) {
            byte[] kept = scan.withoutPurged(block, peer.rowOf(block));
            if (kept != null) {
                peer.store.apply(new Transaction.ReplaceUndoBlock(block.key(), kept));
            }
        }
        peer.put("/app/key", "later");
        peer.checkpoint();

        assertThat(peer.stores("hunter2")).isFalse();
        assertThat(peer.past("/app/key", purged)).containsExactly("/app/key=fresh");
        assertThat(peer.past("/app/key2", before)).containsExactly("/app/key2=neighbour");
    }

    @Test
    void aLostBlockShortensOnlyThePastOfItsPaths() throws IOException {
        PointInTime before = peer.put("/quiet", "old");
        peer.put("/quiet", "new");
        for (int i = 0; i < 100; i++) {
            peer.put("/busy", "x" + i);
        }
        peer.checkpoint();

        peer.store.apply(new Transaction.ReplaceUndoBlock(peer.log().blocks.lastKey(), null));
        peer.checkpoint();

        assertThat(peer.past("/busy", before)).isEqualTo(INCOMPLETE);
        assertThat(peer.past("/quiet", before)).containsExactly("/quiet=old");
    }

    @Test
    void aFullDiskTakesTheLargestShareFirst() {
        PointInTime before = peer.put("/quiet", "old");
        peer.put("/quiet", "new");
        churn("/busy/%d");

        peer.store.apply(new Transaction.ShrinkUndoLog());

        assertThat(peer.log().weight()).isLessThanOrEqualTo(peer.log().room.shrunkBytes());
        assertThat(peer.past("/quiet", before)).containsExactly("/quiet=old");
    }

    @Test
    void largeValuesOfAnOldReleaseAreDeletedInStepsThatTheLogCanCopy() throws IOException {
        StateHarness old = new StateHarness();
        old.write(StateHarness.create("/big"));
        for (int i = 0; i < 24; i++) {
            old.write(new Operation.Create("/big/" + i, new byte[1 << 20], CreateMode.PERSISTENT, null));
        }
        old.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) Rule.UNDO.since()))));

        ServerReply first = old.write(new Operation.DeleteSubtree(ZnodePath.of("/big"), false));
        assertThat(((ServerReply.SubtreeDeleted) first).deleted()).isEqualTo(4);
        assertThat(old.state.undo().horizons.of(label -> true).directory()).isNull();

        old.write(new Operation.DeleteSubtree(ZnodePath.of("/big"), true));
        assertThat(old.state.undo().weight()).isLessThan((5 << 20) + UndoLog.COPIED_BYTES_MAX);
        assertThat(old.reloaded().undo().horizons.of(label -> true).moment().zxid())
                .isEqualTo(old.zxid.value());
    }
}
