package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.health.PeerHealth;
import io.fluxkeeper.core.consensus.lead.LeaderRole;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import org.jspecify.annotations.Nullable;

/**
 * The role of a Multi-Paxos leader. It runs phase 2 for slot after slot, without repeating phase 1, until it sees a
 * higher ballot or loses its quorum. It serves once all values found in phase 1 have been decided again, and a
 * quorum has completed its {@link BallotSync}.
 */
final class PaxosLeading extends LeaderRole<PaxosFollower> implements PaxosRole {
    private final PaxosPeer peer;
    private final Acceptor acceptor;
    private final Ballot ballot;
    private final Replication replication;
    private final BallotSync sync;
    private final long since;
    /** The highest slot for which this leader found a previously accepted value in Paxos phase 1. */
    private final Zxid foundLast;

    private boolean serving;

    PaxosLeading(PaxosPeer peer, PeerHealth health, Acceptor acceptor, Ballot ballot) {
        super(peer, health, peer.timing.ofLeader());
        this.peer = peer;
        this.acceptor = acceptor;
        this.ballot = ballot;
        since = peer.now();
        foundLast = peer.log.runEnd();
        sync = new BallotSync(peer, ballot);
        replication = new Replication(peer, this);
    }

    Zxid foundLast() {
        return foundLast;
    }

    @Override
    public Ballot ballot() {
        return ballot;
    }

    @Override
    public boolean isServing() {
        return serving;
    }

    /** Always true, because a leader steps down when it loses its quorum. */
    @Override
    public boolean hasLiveLeader() {
        return true;
    }

    @Override
    public void enter() {
        pings().begin();
        sync.valuesComplete();
        advance();
    }

    // ---- proposing and deciding

    @Override
    public Zxid propose(byte[] payload) {
        Zxid slot = AcceptedTail.next(peer.log.runEnd());
        Invariant.check(
                acceptor.accept(ballot, slot, payload),
                "leader %s rejected a proposal under its own ballot",
                peer.self());
        return slot;
    }

    /**
     * Decides the slots that a quorum has accepted under this ballot. The leader counts toward the quorum only for
     * values that are durable on its own disk.
     */
    private void advance() {
        long held = quorumHighest(
                follower -> follower.acked().value(), peer.log.durableRunEnd().value());
        if (held > peer.log.decided().value()) {
            checkMayDecide();
            peer.log.decide(new Zxid(held), ballot);
        }
        if (!serving) {
            serveWhenSynced();
        }
    }

    private void serveWhenSynced() {
        sync.advance();
        if (!foundLast.isAfter(peer.log.decided()) && sync.isDone() && isQuorum(PaxosFollower::isSynced)) {
            serving = true;
            peer.statusChanged();
        }
    }

    @Override
    public void persisted() {
        advance();
    }

    // ---- messages from followers

    @Override
    public void onJoin(PeerId from, PaxosMessage.Join join) {
        PaxosFollower before = follower(from);
        if (!join.session().ballot().equals(ballot)
                || before != null && before.session.join() >= join.session().join()) {
            return;
        }
        if (join.ensembleId() != peer.bootstrap.ensembleId()) {
            peer.disconnect(from, "peer " + from + " belongs to another ensemble");
            return;
        }
        if (before != null) {
            endSession(before);
        }
        if (hasDiverged(join)) {
            // The logs have diverged. Send a snapshot; the follower checks it against its own state.
            PaxosFollower diverged = new PaxosFollower(from, join, Zxid.ZERO, peer.log.runEnd(), peer.now());
            add(diverged);
            replication.startSnapshotTransfer(diverged);
        } else {
            PaxosFollower follower = new PaxosFollower(from, join, join.decided(), peer.log.runEnd(), peer.now());
            add(follower);
            replication.begin(follower);
            advance();
        }
    }

    private boolean hasDiverged(PaxosMessage.Join join) {
        Zxid decided = join.decided();
        return decided.isAfter(peer.log.runEnd())
                || !decided.isAfter(peer.log.decided())
                        && peer.log.history().chainAt(decided).isPresent()
                        && !peer.log.history().contains(decided, join.chain());
    }

    @Override
    public void onAccepted(PeerId from, PaxosMessage.Accepted accepted) {
        PaxosFollower follower = sender(from, accepted.session());
        if (follower != null && !dropIfAckInvalid(follower, accepted.last())) {
            follower.acked(accepted.last());
            advance();
        }
    }

    @Override
    public void onPong(PeerId from, PaxosMessage.Pong pong) {
        answered(from, pong.session(), pong.round(), pong.diskLow());
        if (!serving) {
            serveWhenSynced();
        }
    }

    @Override
    public void onNack(PeerId from, PaxosMessage.Nack nack) {
        peer.saw(nack.promised());
        if (nack.refused().equals(ballot)) {
            peer.startElection("peer " + from + " has promised ballot " + nack.promised()
                    + ", which is higher than this leader's ballot " + ballot);
        }
    }

    @Override
    public void onProbe(PeerId from, PaxosMessage.Probe probe) {
        peer.send(from, new PaxosMessage.ProbeAnswer(probe.probe(), false, peer.log.promised()));
        peer.send(from, heartbeat(pings().round()));
    }

    @Override
    public void linkUp(PeerId other) {
        peer.send(other, heartbeat(pings().round()));
    }

    // ---- messages to followers

    @Override
    protected PaxosFollowerSession sessionOf(PaxosFollower follower) {
        return follower.session;
    }

    @Override
    protected long leadership() {
        return ballot.number();
    }

    private PaxosMessage.Heartbeat heartbeat(long round) {
        return new PaxosMessage.Heartbeat(ballot, round);
    }

    /**
     * Sends a heartbeat to all connected peers, not only to followers, because a peer discovers its leader through
     * heartbeats.
     */
    @Override
    protected void sendPings(long round) {
        peer.sendToAll(heartbeat(round));
    }

    @Override
    protected void sendAdmit(PaxosFollower learner) {
        peer.send(learner.id(), new PaxosMessage.Admit(learner.session));
    }

    @Override
    protected void sendTo(PaxosFollower follower) {
        boolean served = follower.serves;
        replication.endOfBatch(follower);
        if (!served && follower.serves) {
            follower.promoteAfterRound(pings().nextRound());
        }
    }

    @Override
    protected boolean knowsCommitted(PaxosFollower follower, Zxid last) {
        return follower.decidedSent.equals(last);
    }

    @Override
    protected void transferTo(PaxosFollower successor, String note) {
        peer.send(successor.id(), new PaxosMessage.TakeOver(successor.session));
        peer.startElectionAfter(2L * peer.timing.electionTicks() + peer.longTimeout(), note);
    }

    @Override
    protected void release(PaxosFollower follower) {
        peer.snapshots.release(follower.id());
    }

    // ---- stepping down

    @Override
    protected @Nullable String whyStepDown() {
        return peer.now() - Math.max(since, quorumHeardAt()) > peer.timing.syncTicks()
                ? "heartbeat timeout: lost contact with a quorum of followers"
                : null;
    }

    /**
     * Starts an election. During a leader transfer, this peer delays its own candidacy long enough for another peer to
     * win.
     */
    @Override
    protected void stepDown(String reason) {
        peer.startElectionAfter(isTransferringLeadership() ? peer.longTimeout() : peer.shortTimeout(), reason);
    }
}
