package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.membership.Quorum;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Membership change by joint consensus, on the leader. The leader waits until a majority of the current voters and a
 * majority of the desired voters follow it and agree on the desired voters. It then enters the joint configuration, in
 * which every decision needs both majorities. The leader commits the new configuration once both majorities have
 * persisted the joint configuration and all earlier log entries.
 */
final class JointConsensus {
    private final LinkedPeer peer;
    private final LeaderRole<?> leading;

    /** The proposed configuration that this leader is waiting to commit, or null. */
    private @Nullable VoterSet awaited;

    /**
     * The end of the log when this leader first saw {@link #awaited}. A quorum must persist the log up to this position
     * before the configuration is committed.
     */
    private Zxid from = Zxid.ZERO;

    JointConsensus(LinkedPeer peer, LeaderRole<?> leading) {
        this.peer = peer;
        this.leading = leading;
    }

    void tick() {
        JointConfig members = peer.voterTracker.members();
        if (!leading.isServing() || members == null) {
            return;
        }
        VoterSet proposed = peer.voterTracker.newestProposed();
        if (proposed != null) {
            commitWhenPersisted(proposed);
        } else if (peer.voterTracker.isVoter(peer.self())) {
            enterJointWhenReady(members.committed());
        } else {
            leading.transferLeadership(null); // this leader is no longer a voter
        }
    }

    private void enterJointWhenReady(VoterSet committed) {
        SortedSet<PeerId> current = committed.peers();
        SortedSet<PeerId> desired = peer.ensemble.voters();
        if (desired.equals(current)) {
            return;
        }
        if (new Quorum(current).isReachedWhere(this::isFollowingAndAgrees)
                && new Quorum(desired).isReachedWhere(this::isFollowingAndAgrees)
                && areReady(desired, current)) {
            leading.checkMayDecide();
            peer.enterJointConfig(committed.next(leading.leadership(), desired));
        }
    }

    /**
     * Whether every new voter has caught up. A lagging voter would raise the quorum size without helping to reach a
     * quorum. The check is skipped if there is no stored member list. In that case the operator changes the members by
     * restarting the peers one by one with a new {@code --ensemble}, so some new voters may not be ready yet.
     */
    private boolean areReady(SortedSet<PeerId> desired, SortedSet<PeerId> current) {
        return !peer.ensemble.hasMemberList()
                || desired.stream().allMatch(voter -> current.contains(voter) || isFollowingAndAgrees(voter));
    }

    private boolean isFollowingAndAgrees(PeerId voter) {
        if (voter.equals(peer.self())) {
            return true;
        }
        MembershipState peerState = peer.voterTracker.stateOf(voter);
        return peerState != null
                && peerState.desiredVoters().equals(peer.ensemble.voters())
                && leading.isServedVoter(voter);
    }

    private void commitWhenPersisted(VoterSet proposed) {
        if (!proposed.equals(awaited)) {
            awaited = proposed;
            from = peer.log().last();
        }
        if (peer.voterTracker.quorum().isReachedWhere(voter -> hasPersisted(voter, proposed))) {
            leading.commitConfig(proposed);
        }
    }

    /**
     * Whether the voter follows this leader and has persisted both the proposed configuration and all earlier log
     * entries.
     */
    private boolean hasPersisted(PeerId voter, VoterSet proposed) {
        if (voter.equals(peer.self())) {
            return peer.isMembershipDurable() && !from.isAfter(peer.log().lastDurable());
        }
        MembershipState peerState = peer.voterTracker.stateOf(voter);
        if (peerState == null) {
            return false;
        }
        JointConfig known = peerState.members();
        return known != null
                && known.proposed().contains(proposed)
                && peerState.promised() == leading.leadership()
                && leading.isServedVoter(voter)
                && leading.hasAcked(voter, from);
    }
}
