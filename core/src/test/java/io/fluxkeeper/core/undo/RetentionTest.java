package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The undo log's promise, with a full log and busy neighbours. {@code -Dundo.seeds=N} runs more seeds. */
@Tag("slow")
class RetentionTest {
    private static final long MINUTE = UndoHarness.MINUTE;
    private static final long HOUR = 60 * MINUTE;
    private static final List<String> INCOMPLETE = List.of("PAST_INCOMPLETE");
    private static final int MIB = 1 << 20;

    private UndoHarness peer = withLimit(0);
    private int jobs;

    private static UndoHarness withLimit(long bytes) {
        return new UndoHarness(Rule.RESTORE_POINTS.since(), bytes);
    }

    private PointInTime put(String path, int bytes) {
        return peer.write(new RecipeOperation.Put(ZnodePath.of(path), new byte[bytes]));
    }

    private PointInTime fill(String top, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            put(top + "/n" + i, bytes);
        }
        return PointInTime.of(peer.store.zxid);
    }

    /** The applications create and delete jobs in turn. */
    private void churn(int applications, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            String path = "/teams/t" + i % applications + "/job-" + jobs++;
            put(path, bytes);
            peer.store.timeMillis++;
            peer.delete(path);
        }
        peer.store.tellStore();
    }

    /** Returns the mzxid of each znode, or null if any is missing. */
    private @Nullable Map<String, Zxid> versions(String top, PointInTime at) {
        Map<String, Zxid> versions = new TreeMap<>();
        String after = null;
        do {
            ClientRequest.GetPast request =
                    new ClientRequest.GetPast(ZnodePath.of(top), at, null, false, after, 0, 0, ReadStamp.NONE);
            if (!(peer.finish(peer.scan(request, Identity.SUPER)) instanceof ServerReply.Past page)
                    || page.entries().stream().anyMatch(entry -> entry.then() == null)) {
                return null;
            }
            page.entries()
                    .forEach(entry -> versions.put(
                            entry.path().value(), entry.then().stat().mzxid()));
            after = page.next();
        } while (after != null);
        return versions;
    }

    @Test
    void anAccidentLargerThanTheBaseRoomIsKeptInAFullLog() throws IOException {
        PointInTime before = fill("/app", 2_000, 100_000);
        churn(20, 6_000, 100_000);
        assertThat(peer.reach("/teams", Identity.SUPER).zxid())
                .as("the log is full")
                .isGreaterThan(before.zxid());

        for (int i = 0; i < 2_000; i++) {
            peer.delete("/app/n" + i);
        }
        peer.delete("/app");
        churn(20, 6_000, 100_000 / 4);
        peer.checkpoint();

        assertThat(versions("/app", before)).hasSize(2_001);
        assertThat(peer.log().weight()).isLessThan(Room.BASE_BYTES + 2 * 201_000_000L);
    }

    @Test
    void aLargeDeleteOutlastsAnyNumberOfShortJobs() {
        PointInTime before = fill("/app", 100, MIB);
        peer.store.timeMillis += 2_000;
        peer.delete("/app");

        churn(20, 700, MIB);

        assertThat(versions("/app", before)).hasSize(101);
    }

    @Test
    void aRevertDoesNotEvictItsOwnSource() {
        PointInTime good = fill("/app", 200, MIB);
        fill("/app", 200, MIB);
        fill("/app", 200, MIB);

        assertThat(versions("/app", good)).hasSize(201);
    }

    @Test
    void aPushThatIsOverwrittenSecondsLaterIsKeptBesideAHotZnode() {
        for (int i = 0; i < 5_000; i++) {
            put("/app/hot", 1_000);
        }
        PointInTime good = fill("/app/config", 150, 1_000);
        peer.store.timeMillis += 4_000;
        fill("/app/config", 150, 1_000);

        assertThat(versions("/app/config", good)).hasSize(151);
        assertThat(peer.log().weight()).isLessThan(Room.FLEETING_BYTES_PER_MINUTE + 200_000);
    }

    @Test
    void heartbeatsEveryFewSecondsLeaveTheAllowanceToQuietZnodes() {
        peer.store.timeMillis = 100 * MINUTE + 1;
        for (int beat = 0; beat < 3 * 12 + 10; beat++) {
            fill("/alive", 100, 50_000);
            peer.store.timeMillis += 5_000;
        }
        PointInTime good = fill("/config", 10, 1_000);
        fill("/config", 10, 1_000);

        assertThat(versions("/config", good)).hasSize(11);
    }

    @Test
    void manyBusySiblingsDoNotTakeAnotherTeamsOnlyOldValue() throws IOException {
        peer = withLimit(8 * MIB);
        PointInTime before = peer.put("/teams/t1x/config", "old");
        peer.put("/teams/t1x/config", "new");

        churn(200, 30_000, 400);
        peer.checkpoint();

        assertThat(peer.past("/teams/t1x", before)).containsExactly("/teams/t1x=", "/teams/t1x/config=old");
        assertThat(peer.past("/teams/t1", before)).isEqualTo(INCOMPLETE);
        assertThat(peer.log().weight()).isBetween(7L * MIB, 8L * MIB);
    }

    @Test
    void overwritesUnderOneParentUseTheWholeRoom() {
        PointInTime good = fill("/app", 20_000, 4_096);
        peer.store.timeMillis += MINUTE;
        fill("/app", 20_000, 4_096);

        assertThat(versions("/app", good)).hasSize(20_001);
    }

    @Test
    void thePastOfVersion7StaysReadable() throws IOException {
        peer = new UndoHarness(128 * MIB);
        PointInTime before = fill("/app", 900, 300);
        peer.delete("/app");
        peer.checkpoint();

        peer.set(SemanticsVersion.SETTING, Rule.RESTORE_POINTS.since());
        peer.checkpoint();
        churn(20, 200, MIB);
        peer.checkpoint();

        assertThat(versions("/app", before)).hasSize(901);
        assertThat(peer.log().room.limit).isZero();
    }

    @Test
    void theManySmallBlocksOfVersion7DoNotPushOutAFreshDelete() {
        UndoHarness old = new UndoHarness(128 << 20);
        for (int i = 0; i < 200_000; i++) {
            old.put("/busy/n" + i % 24, "x".repeat(400));
            old.store.timeMillis += 100;
        }
        assertThat(old.log().blocks.count()).isGreaterThan(SealedBlocks.ENTRIES_MAX - 100);
        old.set(SemanticsVersion.SETTING, Rule.RESTORE_POINTS.since());
        IntStream.range(0, 500).forEach(i -> old.put("/app/" + i, "x".repeat(400)));
        PointInTime before = old.put("/app", "good");
        old.store.timeMillis += UndoHarness.MINUTE;

        old.delete("/app");
        for (int minute = 0; minute < 20; minute++) {
            IntStream.range(0, 900).forEach(i -> old.put("/jobs/" + i, "x".repeat(400)));
            old.store.timeMillis += UndoHarness.MINUTE;
            old.delete("/jobs");
        }

        assertThat(old.past("/app", before)).hasSize(501).startsWith("/app=good");
    }

    @Test
    void aFullDiskWinsOverThePromise() throws IOException {
        PointInTime before = peer.put("/quiet", "old");
        fill("/large", 20, MIB);
        peer.store.timeMillis += 6 * HOUR;
        peer.put("/quiet", "new");
        peer.delete("/large");

        peer.store.apply(new Transaction.ShrinkUndoLog());
        peer.checkpoint();

        assertThat(peer.log().weight()).isLessThanOrEqualTo(MIB);
        assertThat(peer.past("/quiet", before)).containsExactly("/quiet=old");
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("undo.seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void promisedPointsAreWholeAndNoReadIsWrong(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Map<PointInTime, Map<String, Zxid>> model = new HashMap<>();
        peer.store.timeMillis = 0;
        put("/app", 0);
        for (long now = 0; now <= 26 * HOUR; now += 15 * MINUTE) {
            model.put(PointInTime.ofEpochMillis(now), current());
            peer.store.timeMillis = now + 1;
            for (int step = 0; step < 60; step++) {
                peer.store.timeMillis += random.nextInt(14_000);
                String path = "/app/" + random.nextInt(8) + "/" + random.nextInt(8);
                put(path, random.nextInt(MIB));
                if (random.nextInt(3) == 0) {
                    peer.delete(path);
                }
            }
            PointInTime before = put("/app/0", 0);
            model.put(before, current());
            peer.delete(random.nextInt(8) == 0 ? "/app" : "/app/0");
            churn(3, 6, MIB);

            for (PointInTime promised : List.of(
                    before, pointBefore(now - 45 * MINUTE, 15 * MINUTE), pointBefore(now - 23 * HOUR, 6 * HOUR))) {
                assertThat(versions("/", promised))
                        .as("%s at %d", promised, now)
                        .isEqualTo(model.get(promised));
            }
        }
        peer.checkpoint();
        model.forEach((point, tree) -> assertThat(versions("/", point)).isIn(tree, null));
        assertThat(model.keySet()).as("the log is full").anyMatch(point -> versions("/", point) == null);
    }

    private static PointInTime pointBefore(long millis, long period) {
        return PointInTime.ofEpochMillis(Math.max(0, millis) / period * period);
    }

    private Map<String, Zxid> current() {
        ZnodeTree tree = peer.store.state.tree();
        Map<String, Zxid> versions = new TreeMap<>();
        for (String path = "/"; path != null; path = tree.next("/", path, Integer.MAX_VALUE)) {
            if (!UndoLog.isSystem(path)) {
                versions.put(path, tree.get(path).mzxid());
            }
        }
        return versions;
    }

    @Test
    void aRestartedPeerDropsTheSameBlocks() throws IOException {
        peer = withLimit(64 << 10);
        put("/first", 0);
        SplittableRandom random = new SplittableRandom(1);
        for (int restart = 0; restart < 20; restart++) {
            peer.checkpoint();
            StateHarness restarted = new StateHarness(peer.store.reloaded());
            for (int step = 0; step < 300; step++) {
                ZnodePath path = ZnodePath.of("/" + random.nextInt(5) + "/" + random.nextInt(12));
                Operation write = random.nextInt(3) == 0
                        ? new Operation.DeleteSubtree(path, true)
                        : new RecipeOperation.Put(path, new byte[random.nextInt(800)]);
                peer.store.timeMillis += random.nextInt(1 << random.nextInt(17));
                restarted.timeMillis = peer.store.timeMillis;
                peer.store.multi(write);
                restarted.multi(write);
                assertThat(restarted.state.digest()).isEqualTo(peer.store.state.digest());
            }
        }
    }
}
