package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.revert.RevertPlanner;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The timeline, and partial reads, at the state machine. */
class TimelineTest {
    private static final Identity STRANGER = new Identity("ip", "10.0.0.1");
    private static final List<Acl> CLOSED = List.of(new Acl(Acl.ALL, new Identity("digest", "anna:hash")));
    private static final ZnodePath APP = ZnodePath.of("/app");

    private UndoHarness peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 0);

    private List<PastEvent> deletions(Identity who) {
        return Objects.requireNonNull(peer.timeline("/app", null, who, true).timeline()).stream()
                .filter(PastEvent::deletion)
                .toList();
    }

    /** The ranges among which the user picks the start of the latest deletion. */
    private List<Zxid> offeredStarts() {
        PastEvent latest = deletions(Identity.SUPER).get(0);
        return Stream.of(latest.first(), latest.earliest())
                .filter(Objects::nonNull)
                .toList();
    }

    private List<Integer> counts() {
        return deletions(Identity.SUPER).stream().map(PastEvent::count).toList();
    }

    private void fill(String prefix, int count, String text) {
        IntStream.range(0, count).forEach(i -> peer.put(prefix + i, text));
    }

    private void delete(String prefix, int count, int batch, long pauseMillis) {
        for (int from = 0; from < count; from += batch) {
            peer.write(IntStream.range(from, Math.min(count, from + batch))
                    .mapToObj(i -> new Operation.Delete(ZnodePath.of(prefix + i), -1))
                    .toArray(Operation[]::new));
            peer.store.timeMillis += pauseMillis;
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 1", "7, 200", "8, 1", "8, 50", "8, 200"})
    void aRecursiveDeleteIsToldFromTheDrainingAndTheChangesBeforeIt(int version, int batch) {
        peer = new UndoHarness(version, 128 << 20);
        fill("/app/job", 20, "");
        fill("/app/n", 450, "old");
        fill("/app/n", 450, "new");
        delete("/app/job", 20, 1, 200);
        delete("/app/n", 450, batch, 2);
        peer.delete("/app");

        assertThat(counts()).containsExactly(451, 20);
        assertThat(deletions(Identity.SUPER).get(0).earliest())
                .isEqualTo(deletions(Identity.SUPER).get(1).first());
        assertThat(deletions(Identity.SUPER)).noneMatch(PastEvent::truncated);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 30", "20, 30"})
    void aRecursiveDeleteIsOfferedFromAFirstTransactionWithFewRecords(int jobs, int first) {
        fill("/app/job", jobs, "");
        fill("/app/first", first, "");
        fill("/app/n", 200, "");
        delete("/app/job", jobs, 1, 200);
        Zxid start = peer.store.zxid.next();
        delete("/app/first", first, first, 10);
        peer.delete("/app");

        assertThat(offeredStarts()).contains(start).hasSize(jobs == 0 && first > 1 ? 1 : 2);
    }

    @Test
    void transactionsThatLargeValuesHaveFilledBelongToTheRecursiveDelete() {
        fill("/app/large", 25, "x".repeat(900_000));
        fill("/app/n", 200, "");
        delete("/app/large", 25, 5, 50);
        peer.delete("/app");

        assertThat(counts()).containsExactly(226);
    }

    @Test
    void aWalkThatStartsSlowlyIsOfferedWhole() {
        IntStream.range(0, 30).forEach(i -> fill("/app/" + i + "-0/", 1, ""));
        Zxid start = peer.store.zxid.next();
        for (int i = 0; i < 30; i++) {
            delete("/app/" + i + "-0/", 1, 1, i < 5 ? 150 : 1);
            delete("/app/" + i + "-", 1, 1, i < 5 ? 150 : 1);
        }
        peer.delete("/app");

        assertThat(offeredStarts()).contains(start);
    }

    @ParameterizedTest
    @CsvSource({"7, 150", "7, 6000", "8, 150", "8, 6000"})
    void aSlowStartOrAPauseLeavesTheBeginningInDoubt(int version, long pauseMillis) {
        peer = new UndoHarness(version, 128 << 20);
        fill("/app/a", 10, "");
        fill("/app/b", 30, "");
        Zxid first = new Zxid(peer.store.zxid.value() + 1);
        delete("/app/a", 10, 1, pauseMillis);
        delete("/app/b", 30, 1, 1);
        peer.delete("/app");

        assertThat(deletions(Identity.SUPER).get(0).earliest()).isEqualTo(first);
    }

    @Test
    void interleavedSessionsAreToldApartBeyondWhatTheScanHolds() {
        fill("/app/jobs/", 10_000, "");
        fill("/app/n", 9_000, "");
        SessionId worker = peer.store.open();
        SessionId admin = peer.store.open();
        for (int i = 0; i < 10_000; i++) {
            peer.store.write(worker, i + 1, i, StateHarness.delete("/app/jobs/" + i, -1));
            int own = i - 1_000;
            if (own >= 0) {
                peer.store.write(admin, own + 1, own, StateHarness.delete("/app/n" + own, -1));
            }
        }

        assertThat(counts()).containsExactly(9_000, 10_000);
        assertThat(deletions(Identity.SUPER)).noneMatch(PastEvent::truncated);
    }

    @ParameterizedTest
    @CsvSource({"10, false, true", "11, false, false", "11, true, true"})
    void onlyAnotherSessionAndALongPauseRuleOutAFirstAttempt(int minutes, boolean sameSession, boolean inDoubt) {
        fill("/app/jobs/", 30, "");
        SessionId first = peer.store.open();
        IntStream.range(0, 20)
                .forEach(i -> peer.store.write(first, i + 1, i, StateHarness.delete("/app/jobs/" + i, -1)));
        peer.store.timeMillis += minutes * UndoHarness.MINUTE;
        peer.store.write(
                sameSession ? first : peer.store.open(),
                sameSession ? 21 : 1,
                0,
                new Operation.DeleteSubtree(APP, true));

        assertThat(counts()).containsExactly(12, 20);
        assertThat(deletions(Identity.SUPER).get(0).earliest() != null).isEqualTo(inDoubt);
    }

    @ParameterizedTest
    @CsvSource({"10, true", "500, false"})
    void aDeletionMayStartLaterIfItHasDeletedTwoValuesOfAPath(String again, boolean inDoubt) {
        peer.put("/app/limit", "500");
        peer.delete("/app/limit");
        Zxid later = peer.store.zxid.next();
        peer.put("/app/limit", again);
        peer.delete("/app/limit");
        peer.delete("/app");

        assertThat(counts()).containsExactly(3);
        assertThat(deletions(Identity.SUPER).get(0).otherStarts()).isEqualTo(inDoubt ? List.of(later) : null);
    }

    @ParameterizedTest
    @CsvSource({"10, 10, true", "500, 10, false", "10, 11, false"})
    void aDeletionMayStartWithARecentOneOfOtherValues(String again, int minutes, boolean inDoubt) {
        peer.put("/app/limit", "500");
        peer.delete("/app");
        Zxid earlier = peer.store.zxid;
        peer.store.timeMillis += minutes * UndoHarness.MINUTE - 1_000;
        peer.put("/app/limit", again);
        peer.delete("/app");

        assertThat(deletions(Identity.SUPER).get(0).otherStarts()).isEqualTo(inDoubt ? List.of(earlier) : null);
    }

    @Test
    void aShellLoopIsOneDeletion() {
        fill("/app/n", 10, "");
        IntStream.range(0, 10)
                .forEach(i -> peer.store.write(peer.store.open(), 1, 0, StateHarness.delete("/app/n" + i, -1)));

        assertThat(counts()).containsExactly(10);
    }

    @Test
    void anElectionDoesNotEndADeletion() {
        fill("/app/a", 200, "");
        fill("/app/b", 200, "");
        delete("/app/a", 200, 200, 15_000);
        peer.store.zxid = Zxid.of(2, 0);
        peer.delete("/app");

        assertThat(counts()).containsExactly(401);
    }

    @Test
    void workersThatFinishTogetherAreRoutineButAStumblingAccidentIsNot() {
        IntStream.range(0, 10).forEach(i -> fill("/app/jobs/" + i + "-", 2, ""));
        fill("/app/first", 1, "");
        fill("/app/n", 40, "");
        for (int i = 0; i < 10; i++) {
            delete("/app/jobs/" + i + "-", 2, 1, 1);
            peer.store.timeMillis += 300;
        }
        delete("/app/first", 1, 1, 100);
        delete("/app/n", 40, 1, 1);

        assertThat(counts()).containsExactly(41, 20);
    }

    @Test
    void aWalkThatChasesAProducerIsOneDeletion() {
        fill("/app/n", 100, "");
        delete("/app/n", 100, 1, 2);
        passJobs("/app/late", 50);
        peer.delete("/app");

        assertThat(counts()).containsExactly(151);
    }

    private void passJobs(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            fill(prefix + i + "-", 1, "");
            delete(prefix + i + "-", 1, 1, 2);
        }
    }

    @Test
    void jobsThatComeAndGoAreToldFromAnAccidentAtTheSamePace() {
        fill("/app/config/n", 10, "");
        passJobs("/app/jobs/a", 3_000);
        delete("/app/config/n", 10, 1, 2);
        passJobs("/app/jobs/b", 3_000);

        assertThat(counts()).containsExactly(6_000, 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void aPathIsMissingOnlyFromItsLatestDeletion(int version) {
        peer = new UndoHarness(version, 128 << 20);
        fill("/app/n", 5, "");
        peer.delete("/app");
        fill("/app/n", 5, "");
        delete("/app/n", 2, 2, 0);

        assertThat(deletions(Identity.SUPER)).extracting(PastEvent::missing).containsExactly(2, 0);
    }

    @Test
    void moreTransactionsThanTheScanHoldsAreStillOneDeletion() {
        fill("/app/n", 20_000, "");
        delete("/app/n", 20_000, 1, 1);

        assertThat(counts()).containsExactly(20_000);
    }

    @Test
    void aContainerThatIsReapedLaterBelongsToTheDeletionOfItsChildren() {
        peer.write(new Operation.Create("/app", null, CreateMode.CONTAINER, null));
        fill("/app/n", 3, "");
        delete("/app/n", 3, 3, UndoHarness.MINUTE);
        peer.delete("/app");

        assertThat(counts()).containsExactly(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void aDeletionWhoseStartWasDroppedSaysSo(int version) {
        peer = new UndoHarness(version, 64 << 10);
        fill("/app/n", 500, "x".repeat(400));
        delete("/app/n", 500, 1, 1);
        peer.delete("/app");

        assertThat(deletions(Identity.SUPER)).singleElement().matches(PastEvent::truncated);
    }

    @Test
    void whatABusyNeighbourHasJustLostDoesNotTruncateADeletion() {
        peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 256 << 10);
        fill("/app/n", 100, "x".repeat(400));
        fill("/busy/n", 900, "x".repeat(400));
        delete("/busy/n", 900, 1, 1);
        peer.delete("/app");

        assertThat(deletions(Identity.SUPER)).singleElement().matches(event -> !event.truncated());
    }

    @Test
    void whatWasLostBeforeTheRootWasCreatedDoesNotTruncateADeletionOfItsChildren() {
        peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 256 << 10);
        fill("/busy/n", 900, "x".repeat(400));
        delete("/busy/n", 900, 900, 1);
        fill("/app/n", 100, "x".repeat(400));
        delete("/app/n", 100, 100, 1);

        assertThat(deletions(Identity.SUPER)).singleElement().matches(event -> !event.truncated());
    }

    @Test
    void aStrangerLearnsNothingBelowAClosedDirectoryEvenIfItsRecordsAreGone() {
        peer.put("/app/open", "x");
        peer.put("/app/closed/secret", "x");
        PointInTime before = peer.write(new Operation.SetAcl(ZnodePath.of("/app/closed"), CLOSED, -1));
        peer.delete("/app");
        assertThat(deletions(STRANGER)).extracting(PastEvent::count).containsExactly(3);

        Moment lost = peer.log().open.removeIf(record -> record.path().equals("/app/closed"));
        peer.log().horizons.raise(Labels.of("/app/closed"), lost, false);

        assertThat(UndoHarness.linesOf((ServerReply.Past) partial(before, null)))
                .containsExactly("/app=", "/app/closed=NOT_KEPT", "/app/open=x");
        assertThat(partial(before, "/app/closed/a")).isInstanceOf(ServerReply.Refused.class);
    }

    @Test
    void aValueThatIsNotKeptComesWithTheRestorePointBeforeItsZxid() {
        peer.put("/app/hot", "");
        peer.store.timeMillis += UndoHarness.MINUTE;
        IntStream.range(0, 5_000).forEach(i -> peer.put("/app/hot", "x".repeat(400)));
        PointInTime thinned = peer.put("/app/hot", "thinned");
        peer.put("/app/hot", "");

        assertThat(((ServerReply.Past) partial(thinned, null)).restorePointMillis())
                .isEqualTo(101 * UndoHarness.MINUTE);
    }

    @Test
    void aGapBelowADeletedParentIsReportedAsAGap() {
        PointInTime before = peer.put("/other", "");
        peer.put("/app/later", "");
        peer.log()
                .horizons
                .raise(Labels.of("/app/later"), new Moment(peer.store.zxid.value(), peer.store.timeMillis), false);
        peer.put("/app/later/child", "");
        peer.delete("/app");
        ServerReply page = peer.finish(peer.scan(
                new ClientRequest.GetPast(
                        APP.child("later"), before, null, true, null, 0, null, ReadStamp.NONE, true, null, false),
                Identity.SUPER));
        RevertPlanner planner = new RevertPlanner(
                1 << 20,
                1 << 20,
                new RevertOptions(false, false, List.of()),
                new UndoLimits(SemanticsVersion.known(), null, null, false),
                null);

        planner.add((ServerReply.Past) page, true);

        assertThatThrownBy(() -> planner.plan(Long::toString)).hasMessageContaining("is not kept");
    }

    private ServerReply partial(PointInTime at, @Nullable String after) {
        return peer.finish(peer.scan(
                new ClientRequest.GetPast(APP, at, null, false, after, 0, null, ReadStamp.NONE, true, null, false),
                STRANGER));
    }
}
