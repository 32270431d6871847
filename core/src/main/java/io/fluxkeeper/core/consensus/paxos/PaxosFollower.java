package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.lead.Follower;

/**
 * The leader's view of a Multi-Paxos follower. When the follower acknowledges a slot, it has durably stored either the
 * slot's decided value or the value that this leader proposed.
 */
final class PaxosFollower extends Follower {
    final PaxosFollowerSession session;
    /** The end of the leader's log when the follower joined. The follower serves once it has reached this slot. */
    final Zxid target;
    /** The last decided slot sent to the follower. */
    Zxid decidedSent = Zxid.ZERO;

    /** Whether the follower was told that it has all values that the leader recovered in phase 1. */
    boolean recoverySent;

    boolean serves;
    /** Whether the follower is waiting for a snapshot. It sends a new Join after installing it. */
    boolean awaitsSnapshot;

    /**
     * Starts tracking a follower that has sent a Join.
     *
     * @param held the follower's last decided slot; zero if its log has diverged
     */
    PaxosFollower(PeerId id, PaxosMessage.Join join, Zxid held, Zxid target, long now) {
        super(id, join.voter(), held, now);
        this.target = target;
        session = join.session();
    }

    void sent(PaxosLog.Value value) {
        sent(value.slot(), value.size());
    }

    /** Whether the follower has completed its {@link BallotSync}, or runs a release without that step. */
    boolean isSynced() {
        return answeredRound() > 0;
    }

    boolean isCaughtUp() {
        return !awaitsSnapshot && acked().compareTo(target) >= 0;
    }

    @Override
    protected boolean isServing() {
        return serves;
    }
}
