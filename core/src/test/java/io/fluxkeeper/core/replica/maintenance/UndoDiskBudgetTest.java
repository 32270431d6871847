package io.fluxkeeper.core.replica.maintenance;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A peer with the default minimum of free space, and about 600 MiB of promised restore points. */
class UndoDiskBudgetTest {
    private static final long MIB = 1 << 20;
    private static final int ZNODES = 100;
    private static final int POINTS = 7;
    private static final PeerId THIRD = new PeerId(3);
    private static final long THIRD_LINK = 8;

    private final List<PointInTime> points = new ArrayList<>();
    private ReplicaHarness peer = new ReplicaHarness();

    private void start(int rewrites) {
        peer = new ReplicaHarness(ReplicaHarness.SERVED.with(new TreeMap<>(Map.of("undoBytesMax", 2_048 * MIB))))
                .leads();
        peer.consensus(new Input.LinkUp(ReplicaHarness.OTHER, ReplicaHarness.LINK, SemanticsVersion.known()));
        byte[] value = new byte[1_000_000];
        for (int point = 0; point < rewrites; point++) {
            peer.nowMillis = 1 + point * 900_000L;
            for (int i = 0; i < ZNODES; i++) {
                write(new RecipeOperation.Put(ZnodePath.of("/app/" + i), value));
            }
            points.add(PointInTime.of(peer.state().applied()));
        }
    }

    private ServerReply call(ClientRequest request) {
        ServerReply reply = peer.drain(asks(5, "call", request)).deliverAll().takeReply("call");
        peer.forgetEffects();
        return reply;
    }

    private ServerReply write(Operation operation) {
        return call(new ClientRequest.Multi(List.of(operation), null));
    }

    private ServerReply.Past overview() {
        return (ServerReply.Past)
                call(new ClientRequest.GetPast(ZnodePath.of("/app"), null, null, false, null, 0, 0, ReadStamp.NONE));
    }

    private void measure(long freeMib) {
        peer.drain(new ReplicaInput.FreeSpace(freeMib * MIB, 256 * MIB));
        settle();
    }

    private void settle() {
        for (int i = 0; i < 25; i++) {
            peer.ticks(1).deliverAll();
        }
    }

    private long logMib() {
        return peer.replica.undoBytes() / MIB;
    }

    @Test
    void theOldestPastGoesFirstAndOnlyAsMuchAsTheDiskLacks() {
        start(POINTS);
        long before = logMib();
        measure(576);
        assertThat(logMib()).isEqualTo(before);

        measure(476);
        measure(476); // the store has not returned the space yet

        assertThat(before - logMib()).isBetween(100L, 140L);
        assertThat(peer.asked(ReplicaEffect.RecoverSpace.class)).hasSize(1);
        assertThat(peer.replica.undoReach().shortened()).isTrue();
        assertThat(overview().reach().zxid())
                .isBetween(points.get(1).zxid(), points.get(2).zxid());
    }

    @Test
    void theAlertEndsAnHourAfterTheLastDropOfAPastThatWasNotPromised() {
        start(POINTS);
        peer.nowMillis += 48 * 3_600_000;
        measure(576);
        assertThat(peer.replica.undoReach().shortened()).isFalse();

        measure(570);
        measure(600);
        assertThat(peer.replica.undoReach().shortened()).isTrue();

        peer.ticks(UndoDiskBudget.SHORT_MILLIS / ReplicaHarness.TICK_MILLIS);
        assertThat(peer.replica.undoReach().shortened()).isFalse();
    }

    @Test
    void moreGoesIfTheSpaceDoesNotComeBack() {
        start(POINTS);
        measure(476);
        long afterFirst = logMib();

        peer.drain(new ReplicaInput.SpaceRecovered());
        measure(476);
        assertThat(logMib()).as("that measurement may be older than the report").isEqualTo(afterFirst);
        measure(476);

        assertThat(afterFirst - logMib()).isBetween(100L, 140L);
    }

    @Test
    void aSmallLogStaysOnATightDiskAndALargerDeleteIsWarnedOf() {
        start(2);
        long before = logMib();

        measure(420);

        assertThat(logMib()).isEqualTo(before);
        assertThat(overview().limits().undoableBytes()).isBetween(80 * MIB, 100 * MIB);
        measure(320);
        assertThat(logMib()).isLessThanOrEqualTo(4);
    }

    @Test
    void aDeleteOnAFullDiskDoesNotCutTheLog() {
        start(POINTS);
        peer.drain(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));
        measure(250);
        long before = logMib();

        write(new Operation.Delete(ZnodePath.of("/app/0"), Operation.ANY_VERSION));
        settle();

        assertThat(logMib()).isGreaterThanOrEqualTo(before).isGreaterThan(200);
    }

    @Test
    void aPeerBelowHalfTheMinimumStillLogsDropsUntilAlmostNothingIsFree() {
        start(POINTS);
        long before = logMib();
        peer.drain(new ReplicaInput.FreeSpace(31 * MIB, 256 * MIB), new ReplicaInput.DiskSpace(DiskSpaceLevel.NONE));
        settle();
        assertThat(logMib()).isEqualTo(before);

        measure(100);

        assertThat(logMib()).isBetween(50L, 100L);
    }

    @Test
    void onlyAVotersRequestCounts() {
        start(2);
        long before = logMib();
        ReplicaInput request = peer.from(new ReplicaMessage.UndoBudget(ReplicaHarness.EPOCH, 50 * MIB, 500 * MIB));

        hasVoters(Set.of(ReplicaHarness.SELF));
        peer.drain(request);
        settle();
        assertThat(logMib()).isEqualTo(before);

        hasVoters(Set.of(ReplicaHarness.SELF, ReplicaHarness.OTHER));
        peer.drain(request);
        settle();
        assertThat(logMib()).isBetween(45L, 50L);
    }

    private void hasVoters(Set<PeerId> voters) {
        Set<PeerId> members = new TreeSet<>(voters);
        members.add(ReplicaHarness.OTHER);
        peer.hasVoters(List.of(VoterSet.initial(voters)), new TreeSet<>(members));
    }

    private void startWithThreeVoters() {
        start(2);
        hasVoters(Set.of(ReplicaHarness.SELF, ReplicaHarness.OTHER, THIRD));
        peer.consensus(new Input.LinkUp(THIRD, THIRD_LINK, SemanticsVersion.known()));
    }

    private static ReplicaMessage budget(long mib, long ceilingMib) {
        return new ReplicaMessage.UndoBudget(ReplicaHarness.EPOCH, mib * MIB, ceilingMib * MIB);
    }

    @Test
    void oneFollowerOfThreeCostsNoPastButStopsTheLogsGrowth() {
        startWithThreeVoters();
        long before = logMib();
        ReplicaInput request = peer.from(budget(0, before + 20));
        peer.drain(request);
        settle();
        assertThat(logMib()).isEqualTo(before);

        for (int i = 0; i < 50; i++) {
            write(new Operation.Delete(ZnodePath.of("/app/" + i), Operation.ANY_VERSION));
            peer.drain(request).ticks(1).deliverAll();
        }

        assertThat(logMib()).isBetween(before + 15, before + 20);
    }

    @Test
    void anOutdatedCeilingCostsNoPast() {
        startWithThreeVoters();
        long before = logMib();

        peer.drain(peer.from(budget(0, 10)));
        settle();

        assertThat(logMib()).isEqualTo(before);
    }

    @Test
    void ofTwoShortFollowersTheOneWithMoreSpaceDecidesUnlessItsRequestHasLapsed() {
        startWithThreeVoters();
        long before = logMib();
        ReplicaInput third = new ReplicaInput.Consensus(new Input.Received(THIRD, THIRD_LINK, budget(50, 500)));
        peer.drain(third);
        settle();
        peer.drain(peer.from(budget(0, 500))).ticks(2).deliverAll();
        assertThat(logMib()).isEqualTo(before);

        peer.drain(third);
        settle();

        assertThat(logMib()).isBetween(45L, 50L);
    }

    @Test
    void theLeadersOwnDiskDecidesAloneAndDropsAreLoggedOnceAMinute() {
        startWithThreeVoters();
        peer.forgetEffects();

        measure(380);
        measure(330);
        peer.drain(new ReplicaInput.SpaceRecovered());
        measure(320);
        measure(320);

        assertThat(logMib()).isLessThanOrEqualTo(4);
        assertThat(peer.asked(ReplicaEffect.Warning.class))
                .singleElement()
                .matches(warning ->
                        warning.message().startsWith("Dropping the oldest past: disk space is short on peer 1."));
    }

    /** Without a request, the leader would count on this follower for its quorum. */
    @Test
    void aFollowerWithAlmostNothingFreeStillReportsItsShortage() {
        start(2);
        long weight = peer.replica.undoBytes();
        peer.looks().follows();

        measure(10);

        assertThat(peer.told(ReplicaMessage.UndoBudget.class))
                .contains(new ReplicaMessage.UndoBudget(ReplicaHarness.EPOCH, 0, weight + 64 * MIB));
    }
}
