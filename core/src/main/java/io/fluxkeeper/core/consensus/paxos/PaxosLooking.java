package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Role;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first step of Multi-Paxos leader election. A peer without a leader waits for a randomized timeout, then runs a
 * pre-vote, and becomes a {@link Proposer} only if a quorum has no leader either. None of this state is durable, and
 * safety does not depend on it.
 */
final class PaxosLooking implements PaxosRole {
    private final PaxosPeer peer;
    private final TreeSet<PeerId> granted = new TreeSet<>();
    /** The tick at which this peer starts its next pre-vote. */
    private long preVoteAt;
    /** The candidate whose ballot this peer has promised; null if there is none. */
    private @Nullable PeerId awaited;
    /** The id of the current pre-vote; 0 before the first. */
    private long probe;

    PaxosLooking(PaxosPeer peer, long delayTicks) {
        this.peer = peer;
        preVoteAt = peer.now() + delayTicks;
    }

    @Override
    public Role role() {
        return Role.LOOKING;
    }

    @Override
    public @Nullable PeerId leader() {
        return null;
    }

    @Override
    public @Nullable Ballot ballot() {
        return null;
    }

    @Override
    public boolean isServing() {
        return false;
    }

    @Override
    public boolean hasLiveLeader() {
        return false;
    }

    @Override
    public void enter() {
        if (peer.ensemble.others().isEmpty()) {
            startPreVote();
        }
    }

    /** Postpones this peer's pre-vote, to give the candidate time to become the leader. */
    void await(PeerId candidate) {
        awaited = candidate;
        preVoteAt = peer.now() + peer.timing.initTicks() + peer.shortTimeout();
    }

    @Override
    public void tick() {
        if (peer.now() >= preVoteAt) {
            startPreVote();
        }
    }

    private void startPreVote() {
        preVoteAt = peer.now() + peer.longTimeout();
        // A pre-vote that cannot succeed would only make the peers that grant it postpone their own.
        if (!peer.eligibility().mayVote() || !peer.reachesQuorum()) {
            return;
        }
        probe = peer.nextProbe();
        granted.clear();
        granted.add(peer.self());
        peer.sendToAll(new PaxosMessage.Probe(probe, peer.log.contiguousLast()));
        proposeWhenQuorum();
    }

    @Override
    public void onProbe(PeerId from, PaxosMessage.Probe theirs) {
        boolean grants = grants(theirs);
        peer.send(from, new PaxosMessage.ProbeAnswer(theirs.probe(), grants, peer.log.promised()));
        if (grants) {
            preVoteAt = Math.max(preVoteAt, peer.now() + peer.longTimeout());
        }
    }

    /**
     * Whether to grant the candidate's pre-vote. It is denied if the candidate lacks entries that this peer knows are
     * decided. Such a candidate could win safely, but would have to fetch those entries before it could lead. If this
     * peer cannot lead for lack of connections, that is the only way to a leader.
     */
    private boolean grants(PaxosMessage.Probe theirs) {
        return peer.eligibility().mayVote() && (!peer.log.decided().isAfter(theirs.last()) || !peer.reachesQuorum());
    }

    @Override
    public void onProbeAnswer(PeerId from, PaxosMessage.ProbeAnswer answer) {
        peer.saw(answer.promised());
        if (answer.granted() && answer.probe() == probe) {
            granted.add(from);
            proposeWhenQuorum();
        }
    }

    private void proposeWhenQuorum() {
        if (peer.voterTracker.quorum().isReachedBy(granted)) {
            peer.propose(false);
        }
    }

    @Override
    public void onNack(PeerId from, PaxosMessage.Nack nack) {
        peer.saw(nack.promised());
    }

    @Override
    public void linkDown(PeerId other) {
        granted.remove(other);
        if (other.equals(awaited)) {
            awaited = null;
            preVoteAt = Math.min(preVoteAt, peer.now() + peer.shortTimeout());
        }
    }
}
