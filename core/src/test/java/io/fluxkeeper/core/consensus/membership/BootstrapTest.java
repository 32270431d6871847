package io.fluxkeeper.core.consensus.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The status that a peer reports about its ensemble while no peer serves. */
class BootstrapTest {
    private static final TreeSet<PeerId> PEERS =
            new TreeSet<>(Stream.of(1, 2, 3).map(PeerId::new).toList());

    private static final Quorum QUORUM = new Quorum(PEERS);

    /** No peer of this ensemble can be elected until an operator intervenes. */
    @Test
    void oneVoterWithTwoLearnersReportsWhyNoLeaderCanBeElected() {
        Bootstrap founding = founding(Membership.FOUNDED);
        hear(founding, 2, Membership.LEARNER);
        assertThat(founding.note("", QUORUM, () -> "")).isNull(); // peer 3 might be a voter
        hear(founding, 3, Membership.LEARNER);
        assertThat(founding.note("", QUORUM, () -> ""))
                .startsWith(
                        "no leader can be elected: an election needs the votes of 2 peers, but the following peers are learners and cannot vote"
                                + " until a leader promotes them: 2, 3. Wait for the other peers.");
    }

    @Test
    void quorumOfVotersProducesNoStatusNote() {
        Bootstrap founding = founding(Membership.LEARNER);
        hear(founding, 2, Membership.FOUNDED);
        hear(founding, 3, Membership.FOUNDED);
        assertThat(founding.note("", QUORUM, () -> "")).isNull();
    }

    private static Bootstrap founding(Membership membership) {
        return new Bootstrap(new Ensemble(new PeerId(1), PEERS), PEERS, membership, 7, 8);
    }

    private static void hear(Bootstrap founding, int peer, Membership membership) {
        founding.heard(new PeerId(peer), new MembershipStatus(membership, 7), new Bootstrap.Callbacks() {
            @Override
            public void recordMembership(DurableRecord.MembershipMark mark) {}

            @Override
            public void reject(PeerId refused, String reason) {
                throw new AssertionError(reason);
            }
        });
    }
}
