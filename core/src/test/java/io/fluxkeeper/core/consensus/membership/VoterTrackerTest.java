package io.fluxkeeper.core.consensus.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer 2 has acknowledged a membership change, and then made a promise to peer 1, whose forced configuration yields. */
class VoterTrackerTest implements VoterTracker.Callbacks {
    private static final long FORCED_EPOCH = 2_000;
    private static final JointConfig ORIGINAL = JointConfig.initial(peers(1, 2, 3));
    private static final JointConfig JOINT = ORIGINAL.enterJoint(new VoterSet(4, 1, peers(2, 3, 4)));
    private static final JointConfig FORCED = new JointConfig(VoterSet.forced(new PeerId(1), FORCED_EPOCH), List.of());

    private final VoterTracker tracker =
            new VoterTracker(new Ensemble(new PeerId(2), peers(1, 2, 3)), PersistedMembership.NONE.with(JOINT));
    private final List<String> outcomes = new ArrayList<>();
    private long synced = 4;
    private Zxid committed = Zxid.of(4, 7);

    private static TreeSet<PeerId> peers(int... ids) {
        return new TreeSet<>(IntStream.of(ids).mapToObj(PeerId::new).toList());
    }

    private void peer1Reports(JointConfig members) {
        MembershipState state = new MembershipState(
                BootHistory.NONE,
                members.equals(FORCED),
                null,
                members,
                peers(1, 2, 3),
                FORCED_EPOCH,
                false,
                new LogPosition(0, Zxid.ZERO),
                false);
        tracker.received(new PeerId(1), state, true, false, this);
    }

    @BeforeEach
    void adoptForcedConfiguration() {
        peer1Reports(FORCED);
        assertThat(tracker.members()).isEqualTo(FORCED);
    }

    @Test
    void peerThatKeepsItsVoteStillKnowsTheChange() {
        peer1Reports(ORIGINAL);

        assertThat(outcomes).containsExactly("keeps its vote");
        assertThat(tracker.members()).isEqualTo(JOINT);
    }

    @Test
    void peerThatHasSynchronisedLosesItsVote() {
        synced = FORCED_EPOCH;

        peer1Reports(ORIGINAL);

        assertThat(outcomes).containsExactly("loses its vote");
    }

    /** Under Multi-Paxos, a peer installs a snapshot before it synchronises. */
    @Test
    void peerWhoseCommittedLogHasGrownLosesItsVote() {
        committed = committed.next();

        peer1Reports(ORIGINAL);

        assertThat(outcomes).containsExactly("loses its vote");
    }

    @Test
    void changeIsVoidOnceTheRecoveryIsFinal() {
        JointConfig confirmed = new JointConfig(FORCED.committed().confirmed(), List.of());

        peer1Reports(confirmed);

        assertThat(outcomes).isEmpty();
        assertThat(tracker.members()).isEqualTo(confirmed);
        assertThat(tracker.logOrigin()).isEqualTo(LogOrigin.CURRENT);
    }

    @Test
    void logIsUncertainOnceAnotherRecoveryWithTheSameEpochHasWon() {
        synced = FORCED_EPOCH;
        JointConfig other =
                new JointConfig(VoterSet.forced(new PeerId(3), FORCED_EPOCH).confirmed(), List.of());

        peer1Reports(other);

        assertThat(tracker.members()).isEqualTo(other);
        assertThat(outcomes).isEmpty();
        assertThat(tracker.logOrigin()).isEqualTo(LogOrigin.UNCERTAIN);
    }

    @Override
    public long promised() {
        return FORCED_EPOCH;
    }

    @Override
    public Zxid lastCommitted() {
        return committed;
    }

    @Override
    public long lastSynced() {
        return synced;
    }

    @Override
    public void persistMembership(PersistedMembership memory) {}

    @Override
    public void onRollbackDetected(PeerId by) {
        outcomes.add("was rolled back");
    }

    @Override
    public void onForcedConfigOverruled(PeerId by) {
        outcomes.add("loses its vote");
    }

    @Override
    public void onForcedConfigLeft(PeerId by) {
        outcomes.add("keeps its vote");
    }
}
