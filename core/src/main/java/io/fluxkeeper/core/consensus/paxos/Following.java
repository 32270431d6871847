package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Lineage;
import io.fluxkeeper.core.consensus.Role;

/**
 * The role of a Multi-Paxos follower, which has promised its leader's ballot. Learners and observers use it too, but do
 * not count in quorums.
 */
final class Following implements PaxosRole {
    /** After this many consecutive offers of a snapshot no newer than its own log, the follower assumes divergence. */
    private static final int OLDER_STATES_MAX = 5;

    private final PaxosPeer peer;
    private final Acceptor acceptor;
    private final Learner learner;
    private final PeerId leader;
    private final Ballot ballot;

    private Bond bond;
    private Phase phase = Phase.JOINED;
    /** The reason for the RESTING phase; otherwise empty. */
    private String restReason = "";

    private long restUntil;

    private long heardAt;
    private long progressAt;
    /** The last slot acknowledged to the leader. */
    private Zxid acknowledged = Zxid.ZERO;
    /** The last decided slot when this session started. */
    private Zxid joinedAt = Zxid.ZERO;

    private int accepted;

    private enum Phase {
        /** JOIN sent. */
        JOINED,
        /** Downloading the leader's snapshot. */
        FETCHING,
        /** The snapshot is recorded in the journal. JOIN is sent again once it is installed. */
        INSTALLING,
        /** The leader has confirmed that this follower has caught up. */
        SERVING,
        /** Backing off after a failure until a retry or, if the logs have diverged, until the leader changes. */
        RESTING
    }

    Following(PaxosPeer peer, Acceptor acceptor, Learner learner, PeerId leader, Ballot ballot) {
        this.peer = peer;
        this.acceptor = acceptor;
        this.learner = learner;
        this.leader = leader;
        this.ballot = ballot;
        bond = new Bond(ballot, 0);
    }

    @Override
    public Role role() {
        return Role.FOLLOWING;
    }

    @Override
    public PeerId leader() {
        return leader;
    }

    @Override
    public Ballot ballot() {
        return ballot;
    }

    @Override
    public boolean isServing() {
        return phase == Phase.SERVING;
    }

    /** Always true, because the follower leaves this role when the leader times out. */
    @Override
    public boolean hearsLeader() {
        return true;
    }

    @Override
    public void enter() {
        heardAt = peer.now();
        join();
    }

    private void join() {
        phase = Phase.JOINED;
        progressAt = peer.now();
        bond = new Bond(ballot, peer.nextStay());
        peer.log.beginRun(ballot);
        joinedAt = peer.log.decided();
        acknowledged = joinedAt;
        accepted = 0;
        peer.send(
                leader,
                new PaxosMessage.Join(
                        bond,
                        peer.founding.ensembleId(),
                        joinedAt,
                        peer.log.history().lastChain(),
                        peer.founding.isVoter()));
    }

    @Override
    public void leave() {
        learner.drop();
    }

    /** Whether the message belongs to the current session with this leader, and the follower is not backing off. */
    private boolean isOurs(PeerId from, Bond theirs) {
        if (!from.equals(leader) || !theirs.equals(bond)) {
            return false;
        }
        heardAt = peer.now();
        return phase != Phase.RESTING;
    }

    private boolean restsForWantOfRoom() {
        String refusal = peer.refusalForWantOfRoom();
        if (refusal != null) {
            rest(refusal);
        }
        return refusal != null;
    }

    /** Backs off when an immediate retry would fail too. The follower still responds to heartbeats meanwhile. */
    private void rest(String reason) {
        restUntil(peer.now() + peer.timing.restTicks(), reason);
    }

    private void restUntil(long tick, String reason) {
        learner.drop();
        restReason = reason;
        restUntil = tick;
        phase = Phase.RESTING;
    }

    /**
     * Stops following until the leader changes. It lacks entries committed here, which only an operator may discard.
     */
    private void standAside(Zxid leaderAt) {
        restUntil(Long.MAX_VALUE, peer.standsAside(leader, leaderAt));
    }

    @Override
    public String whyNotServing() {
        return restReason;
    }

    private void giveUp(String reason) {
        peer.disconnect(leader, reason);
        peer.look(reason);
    }

    @Override
    public void onHeartbeat(PeerId from, PaxosMessage.Heartbeat heartbeat) {
        heardAt = peer.now();
        peer.send(leader, new PaxosMessage.Pong(bond, heartbeat.round(), peer.isDiskLow()));
    }

    @Override
    public void onAccept(PeerId from, PaxosMessage.Accept accept) {
        if (!isOurs(from, accept.bond())) {
            acceptor.refuseLower(from, accept.bond().ballot());
            return;
        }
        if (restsForWantOfRoom()) {
            return;
        }
        progressAt = peer.now();
        if (!accept.after().equals(peer.log.runEnd())) {
            giveUp("gap: values after " + accept.after() + ", but accepted up to " + peer.log.runEnd());
            return;
        }
        for (byte[] payload : accept.payloads()) {
            if (!acceptor.accept(ballot, acceptor.nextOfRun(), payload)) {
                peer.look("this peer has promised a ballot higher than " + ballot + " of leader " + leader);
                return;
            }
            accepted++;
        }
    }

    @Override
    public void onDecided(PeerId from, PaxosMessage.Decided decided) {
        if (!isOurs(from, decided.bond())) {
            return;
        }
        String refusal = learner.decided(ballot, decided.last(), decided.chain());
        if (refusal != null) {
            giveUp(refusal);
        } else if (decided.serve() && phase == Phase.JOINED) {
            phase = Phase.SERVING;
            peer.emit(new Effect.Synchronized(leader, Effect.SyncMode.DIFF, joinedAt, accepted));
            peer.statusChanged();
        }
    }

    // ---- snapshot transfer

    @Override
    public void onSnap(PeerId from, PaxosMessage.Snap snap) {
        if (!isOurs(from, snap.bond()) || phase != Phase.JOINED) {
            return;
        }
        if (restsForWantOfRoom()) {
            return;
        }
        if (snap.zxid().isAfter(peer.log.decided())) {
            peer.olderStates = 0;
            learner.fetch(leader, snap);
            phase = Phase.FETCHING;
            progressAt = peer.now();
        } else if (++peer.olderStates > OLDER_STATES_MAX) {
            standAside(snap.zxid());
        } else {
            rest("the snapshot that leader " + leader + " offers, at " + snap.zxid() + ", is no newer than this peer's state");
        }
    }

    /** Returns whether this session accepts the snapshot. If not, the caller discards its file. */
    boolean onStateFetched(Input.StateFetched fetched) {
        if (!learner.awaits(fetched.transfer())) {
            return false;
        }
        if (fetched.lineage() == Lineage.LACKS_CHANGES) {
            standAside(fetched.zxid());
            return false;
        }
        String refusal = learner.fetched(fetched);
        if (refusal != null) {
            giveUp(refusal);
            return false;
        }
        phase = Phase.INSTALLING;
        progressAt = peer.now();
        return true;
    }

    void onStateFetchFailed(Input.StateFetchFailed failed) {
        if (learner.awaits(failed.transfer())) {
            rest("snapshot download failed: " + failed.reason());
        }
    }

    @Override
    public void persisted() {
        if (phase == Phase.INSTALLING && !peer.log.isInstalling()) {
            join();
        }
    }

    // ---- other events

    @Override
    public void onProbe(PeerId from, PaxosMessage.Probe probe) {
        if (from.equals(leader)) {
            peer.look("leader " + leader + " has stepped down");
            return;
        }
        peer.send(from, new PaxosMessage.ProbeAnswer(probe.probe(), false, peer.log.promised()));
    }

    @Override
    public void onAdmit(PeerId from, PaxosMessage.Admit admit) {
        if (isOurs(from, admit.bond()) && phase == Phase.SERVING) {
            peer.founding.admitted(peer);
        }
    }

    @Override
    public void onTakeOver(PeerId from, PaxosMessage.TakeOver takeOver) {
        if (isOurs(from, takeOver.bond()) && peer.founding.isVoter()) {
            peer.propose(true);
        }
    }

    @Override
    public void tick() {
        if (peer.now() - heardAt > peer.timing.syncTicks()) {
            peer.look("heartbeat timeout: no message from leader " + leader);
        } else if (phase == Phase.RESTING) {
            if (peer.now() >= restUntil) {
                giveUp(restReason);
            }
        } else if (phase != Phase.SERVING && peer.now() - progressAt > patience()) {
            giveUp("no progress with leader " + leader + " in phase " + phase);
        }
    }

    private int patience() {
        return phase == Phase.FETCHING ? peer.timing.stateTransferTicksMax() : peer.timing.initTicks();
    }

    @Override
    public void endOfDrain() {
        Zxid end = peer.log.runEnd();
        if (end.isAfter(acknowledged) && phase != Phase.FETCHING && phase != Phase.INSTALLING) {
            acknowledged = end;
            peer.send(leader, new PaxosMessage.Accepted(bond, end));
        }
    }

    @Override
    public void linkDown(PeerId other) {
        if (other.equals(leader)) {
            peer.look("the link to leader " + leader + " is down");
        }
    }
}
