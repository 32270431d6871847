package io.fluxkeeper.core.replica.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestMismatch;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.DigestReport;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Peers compare digests, and a peer that differs from a quorum is notified. The tests run one peer of three. */
class ConsistencyCheckerTest {
    private static final long EPOCH = ReplicaHarness.EPOCH;
    private static final PeerId THIRD = new PeerId(3);
    private static final long THIRD_LINK = 9;

    private final ReplicaHarness peer = new ReplicaHarness();

    @Test
    void followerReportsItsDigestAtEachInterval() {
        peer.follows();
        Zxid first = execute(ConsistencyChecker.INTERVAL);
        long digest = peer.state().digest();
        Zxid second = execute(ConsistencyChecker.INTERVAL);

        assertThat(peer.told(DigestReport.class))
                .containsExactly(
                        new DigestReport(EPOCH, first, digest),
                        new DigestReport(EPOCH, second, peer.state().digest()));
    }

    @Test
    void divergedFollowerIsSentADigestMismatch() {
        peer.leads();
        Zxid at = execute(ConsistencyChecker.INTERVAL);
        long digest = peer.state().digest();

        othersTell(new DigestReport(EPOCH, at, digest + 1), new DigestReport(EPOCH, at, digest));

        assertThat(peer.told(DigestMismatch.class)).containsExactly(new DigestMismatch(EPOCH, at, digest));
        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();
    }

    @Test
    void aFollowerThatIsAheadIsComparedWhenThisPeerHasCaughtUp() {
        peer.leads();
        Zxid at = Zxid.of(EPOCH, ConsistencyChecker.INTERVAL);
        othersTell(new DigestReport(EPOCH, at, 1), new DigestReport(EPOCH, at, 1));
        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();

        execute(ConsistencyChecker.INTERVAL);

        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).hasSize(1);
    }

    @Test
    void leaderThatDiffersFromAQuorumReportsItselfDiverged() {
        peer.leads();
        Zxid at = execute(ConsistencyChecker.INTERVAL);
        long digest = peer.state().digest();

        othersTell(new DigestReport(EPOCH, at, digest + 1), new DigestReport(EPOCH, at, digest + 1));

        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).containsExactly(new ReplicaEffect.StateDiverged(at));
        assertThat(peer.told(DigestMismatch.class)).isEmpty();
    }

    @Test
    void mismatchWithoutAQuorumIsReportedOnceAndBlamesNoPeer() {
        peer.leads();
        Zxid at = execute(ConsistencyChecker.INTERVAL);
        long digest = peer.state().digest();

        othersTell(new DigestReport(EPOCH, at, digest + 1), new DigestReport(EPOCH, at, digest + 2));

        assertThat(peer.asked(ReplicaEffect.StatesDiffer.class))
                .containsExactly(new ReplicaEffect.StatesDiffer(at, List.of(ReplicaHarness.OTHER)));
        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();
        assertThat(peer.told(DigestMismatch.class)).isEmpty();

        peer.looks();
        peer.leads();
        othersTell(new DigestReport(EPOCH, at, digest + 1), new DigestReport(EPOCH, at, digest + 2));
        assertThat(peer.asked(ReplicaEffect.StatesDiffer.class))
                .as("once for each time that it leads")
                .hasSize(2);
    }

    @Test
    void digestMismatchForAStateReplacedByASnapshotIsIgnored() {
        peer.follows();
        Zxid at = execute(ConsistencyChecker.INTERVAL);
        long digest = peer.state().digest();
        StateMachine leaders = new StateMachine(EnsembleSettings.DEFAULT, at.next());
        peer.broadcastEmits(new Effect.InstallSnapshot(9, "state", leaders.applied(), leaders.digest(), false));
        peer.drain(new ReplicaInput.StateFetched(
                new Input.SnapshotFetched(9, "state", leaders.applied(), 0, leaders.digest()), leaders));

        peer.drain(peer.from(new DigestMismatch(EPOCH, at, digest + 1)));

        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();
    }

    @Test
    void followerReportsDivergenceOnceAndOnlyIfItsDigestDiffers() {
        peer.follows();
        Zxid at = execute(ConsistencyChecker.INTERVAL);
        long digest = peer.state().digest();

        peer.drain(peer.from(new DigestMismatch(EPOCH, at, digest)));
        peer.drain(peer.from(new DigestMismatch(EPOCH, at.next(), digest + 1)));
        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();

        peer.drain(peer.from(new DigestMismatch(EPOCH, at, digest + 1)));
        peer.drain(peer.from(new DigestMismatch(EPOCH, at, digest + 1)));
        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).containsExactly(new ReplicaEffect.StateDiverged(at));
    }

    @Test
    void staleDigestReportsAreIgnored() {
        peer.leads();
        Zxid first = execute(ConsistencyChecker.INTERVAL);
        execute(64 * ConsistencyChecker.INTERVAL);

        othersTell(new DigestReport(EPOCH, first, 1), new DigestReport(EPOCH, first, 1));

        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();
    }

    @Test
    void digestReportsFromAnEarlierLeadershipAreDiscarded() {
        peer.leads();
        Zxid next = Zxid.of(1, ConsistencyChecker.INTERVAL);
        othersTell(new DigestReport(EPOCH, next, 1), new DigestReport(EPOCH, next, 1));
        peer.looks();
        peer.leads();

        assertThat(execute(ConsistencyChecker.INTERVAL)).isEqualTo(next);

        assertThat(peer.asked(ReplicaEffect.StateDiverged.class)).isEmpty();
    }

    private void othersTell(DigestReport other, DigestReport third) {
        peer.consensus(new Input.LinkUp(THIRD, THIRD_LINK));
        peer.drain(peer.from(other));
        peer.consensus(new Input.Received(THIRD, THIRD_LINK, third));
    }

    /** @return the zxid of the last transaction */
    private Zxid execute(int transactions) {
        Zxid last = Zxid.ZERO;
        for (int i = 0; i < transactions; i++) {
            last = peer.deliver(new Transaction(
                    0,
                    new Transaction.Origin(ReplicaHarness.OTHER, 1, i),
                    new Transaction.OpenSession(1_000, new byte[32])));
        }
        return last;
    }
}
