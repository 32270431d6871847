package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.RolePeer;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Bootstrap;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** One peer of a Multi-Paxos ensemble. Its acceptor and learner are shared by all roles. */
public final class MultiPaxos extends RolePeer<PaxosRole> {
    /** A slow peer delays its candidacy by this multiple of {@code electionTicks}, so that another peer wins. */
    private static final int SLOW_PEER_DELAY = 4;

    private final PaxosPeer peer;
    private final Acceptor acceptor;
    private final Learner learner;

    /**
     * Heartbeats that arrived before their sender's voting configuration. They are handled later, because the sender's
     * configuration determines whether this peer may follow the sender.
     */
    private final Map<PeerId, PaxosMessage.Heartbeat> deferredHeartbeats = new TreeMap<>();

    /**
     * Creates a peer that starts without a leader.
     *
     * @param recovered the state recovered from this peer's disk
     * @param founders the peers that must agree to bootstrap the ensemble; at least a quorum
     * @param freshEnsembleId a random positive id for the ensemble, used if this peer is the one to propose it
     * @param random randomizes election timeouts; peers with identical sequences would duel forever
     */
    public MultiPaxos(
            Ensemble ensemble,
            PaxosTiming timing,
            RecoveredLog recovered,
            PaxosLimits limits,
            SortedSet<PeerId> founders,
            long freshEnsembleId,
            RandomGenerator random) {
        this(
                new PaxosPeer(
                        ensemble,
                        timing,
                        limits,
                        recovered,
                        new Bootstrap(
                                ensemble, founders, recovered.membership(), recovered.ensembleId(), freshEnsembleId),
                        random),
                recovered.note());
    }

    private MultiPaxos(PaxosPeer peer, String note) {
        super(peer, peer.timing.diskStallTicks(), note);
        this.peer = peer;
        acceptor = new Acceptor(peer);
        learner = new Learner(peer);
        peer.setRoleChangeHandler(new Changes());
        setInitialRole(new PaxosLooking(peer, peer.shortTimeout()));
    }

    @Override
    protected void received(PeerId from, PeerMessage message) {
        if (message instanceof PaxosMessage.Prepare prepare) {
            prepare(from, prepare);
        } else if (message instanceof PaxosMessage.Heartbeat heartbeat) {
            heartbeat(from, heartbeat);
        } else if (message instanceof PaxosMessage.Fetch fetch) {
            if (fetch.ballot().equals(peer.log.promised()) && fetch.ballot().isOf(from)) {
                learner.serveFetch(from, fetch);
            }
        } else if (message instanceof PaxosMessage paxos) {
            paxos.handledBy(from, current());
        } else if (message instanceof MembershipStatus membershipStatus) {
            onMembershipStatus(from, membershipStatus);
        } else {
            Invariant.check(false, "not a Multi-Paxos message: %s", message);
        }
    }

    /**
     * Responds to a candidate's Prepare (Paxos phase 1b). After promising a new ballot, this peer leaves its role and
     * gives the candidate time to become the leader.
     */
    private void prepare(PeerId from, PaxosMessage.Prepare prepare) {
        boolean isNew = prepare.ballot().isAbove(peer.log.promised());
        if (!acceptor.promise(from, prepare, current().hasLiveLeader())) {
            return;
        }
        if (isNew) {
            peer.snapshots.release(from); // abort any snapshot transfer for the candidate's previous ballot
            peer.startElection("peer " + from + " started an election with ballot " + prepare.ballot());
            if (current() instanceof PaxosLooking looking) {
                looking.await(from);
            }
        }
        acceptor.report(from, prepare);
    }

    /**
     * Handles a heartbeat from an elected leader. This peer follows the sender only if the sender's ballot is at least
     * as high as this peer's promise.
     */
    private void heartbeat(PeerId from, PaxosMessage.Heartbeat heartbeat) {
        Boolean sharesGeneration = peer.sharesGeneration(from);
        if (sharesGeneration == null) {
            deferredHeartbeats.put(from, heartbeat);
            return;
        }
        Ballot ballot = heartbeat.ballot();
        peer.saw(ballot);
        if (!sharesGeneration || !ballot.isOf(from) || !peer.eligibility().mayFollow()) {
            return;
        }
        if (acceptor.rejectIfLower(from, ballot)) {
            return;
        }
        if (!(current() instanceof PaxosFollowing && ballot.equals(current().ballot()))) {
            if (ballot.isAbove(peer.log.promised())) {
                peer.log.promise(ballot);
            }
            peer.snapshots.releaseAll(); // the election is over, so no candidate needs a snapshot
            peer.follow(from, ballot);
        }
        current().onHeartbeat(from, heartbeat);
    }

    @Override
    protected void ticked() {
        peer.snapshots.tick();
    }

    @Override
    protected void onBatchEnd() {
        peer.log.piggybackDecided();
    }

    @Override
    protected void linkedUp(PeerId other) {
        current().linkUp(other);
    }

    @Override
    protected void onMembershipState(PeerId from) {
        peer.rememberMissedRecovery();
        PaxosMessage.Heartbeat heartbeat = deferredHeartbeats.remove(from);
        if (heartbeat != null) {
            heartbeat(from, heartbeat);
        }
    }

    @Override
    protected void unlinked(PeerId other) {
        deferredHeartbeats.remove(other);
        peer.snapshots.release(other);
    }

    @Override
    protected long epoch() {
        Ballot ballot = current().ballot();
        return (ballot == null ? peer.log.promised() : ballot).number();
    }

    @Override
    protected boolean rulesOutMissedRecovery(long leadership) {
        return new Ballot(leadership).round() < PaxosPeer.RECOVERY_ROUND_GAP
                || leadership <= peer.log.lastAcceptedBallot();
    }

    @Override
    protected void snapshotPinned(Input.SnapshotPinned pinned) {
        peer.snapshots.pinned(pinned);
    }

    @Override
    protected void snapshotReleased(Input.SnapshotReleased released) {
        peer.snapshots.released(released.transfer());
    }

    @Override
    protected boolean snapshotFetched(Input.SnapshotFetched fetched) {
        PaxosRole role = current();
        return role instanceof PaxosFollowing following && following.onSnapshotFetched(fetched)
                || role instanceof Proposer proposer && proposer.onSnapshotFetched(fetched);
    }

    @Override
    protected void snapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        PaxosRole role = current();
        if (role instanceof PaxosFollowing following) {
            following.onSnapshotFetchFailed(failed);
        } else if (role instanceof Proposer proposer) {
            proposer.onSnapshotFetchFailed(failed);
        }
    }

    private final class Changes implements PaxosPeer.RoleChange {
        @Override
        public void startElection(String reason, long timeout) {
            note(reason);
            long delay = health().isSlow() ? (long) SLOW_PEER_DELAY * peer.timing.electionTicks() : 0;
            become(new PaxosLooking(peer, timeout + delay));
        }

        @Override
        public void propose(boolean takeOver) {
            if (takeOver) {
                note("the leader is transferring leadership to this peer");
            }
            become(new Proposer(peer, acceptor, learner, takeOver));
        }

        @Override
        public void lead(Ballot ballot) {
            become(new PaxosLeading(peer, health(), acceptor, ballot));
        }

        @Override
        public void follow(PeerId leader, Ballot ballot) {
            become(new PaxosFollowing(peer, acceptor, learner, leader, ballot));
        }

        @Override
        public void statusChanged() {
            emitStatus();
        }
    }
}
