package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.Lineage;

/**
 * The role of a Multi-Paxos follower, which has promised its leader's ballot. Learners and observers use it too, but do
 * not count in quorums.
 */
final class PaxosFollowing implements PaxosRole {
    /**
     * The maximum number of consecutive outdated snapshot offers. An offer is outdated if it is no newer than the
     * follower's log. Beyond this limit, the follower assumes that its log has diverged from the leader's.
     */
    private static final int OLDER_SNAPSHOTS_MAX = 5;

    private final PaxosPeer peer;
    private final Acceptor acceptor;
    private final Learner learner;
    private final PeerId leader;
    private final Ballot ballot;

    private PaxosFollowerSession session;
    private BallotSync sync;
    private Phase phase = Phase.JOINED;
    /** Why this follower is backing off; empty if it is not. */
    private String backoffReason = "";

    private long backoffUntil;

    private long heardAt;
    private long progressAt;
    /** The last slot acknowledged to the leader. */
    private Zxid acknowledged = Zxid.ZERO;
    /** The last decided slot at the time this follower joined the leader. */
    private Zxid joinedAt = Zxid.ZERO;

    /** The last slot that the leader has reported as durably accepted. */
    private Zxid leaderStored = Zxid.ZERO;

    /** The round of the leader's last heartbeat. */
    private long round;

    private int accepted;

    private enum Phase {
        /** The follower has sent Join and is catching up. */
        JOINED,
        /** Downloading the leader's snapshot. */
        FETCHING,
        /** The snapshot is recorded in the journal. The follower sends Join again once the snapshot is installed. */
        INSTALLING,
        /** The leader has confirmed that this follower has caught up. */
        SERVING,
        /**
         * The follower is backing off after a failure. It stays in this phase until the next retry. If its log has
         * diverged from the leader's, it stays until the leader changes.
         */
        RESTING
    }

    PaxosFollowing(PaxosPeer peer, Acceptor acceptor, Learner learner, PeerId leader, Ballot ballot) {
        this.peer = peer;
        this.acceptor = acceptor;
        this.learner = learner;
        this.leader = leader;
        this.ballot = ballot;
        session = new PaxosFollowerSession(ballot, 0);
        sync = new BallotSync(peer, ballot);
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
    public boolean hasLiveLeader() {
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
        session = new PaxosFollowerSession(ballot, peer.nextJoin());
        sync = new BallotSync(peer, ballot);
        peer.log.beginRun(ballot);
        joinedAt = peer.log.decided();
        acknowledged = joinedAt;
        accepted = 0;
        peer.send(
                leader,
                new PaxosMessage.Join(
                        session,
                        peer.bootstrap.ensembleId(),
                        joinedAt,
                        peer.log.history().lastChain(),
                        peer.bootstrap.isVoter()));
    }

    @Override
    public void leave() {
        learner.drop();
    }

    /** Whether the message belongs to the current session with this leader, and the follower is not backing off. */
    private boolean isCurrentSession(PeerId from, PaxosFollowerSession theirs) {
        if (!from.equals(leader) || !theirs.equals(session)) {
            return false;
        }
        heardAt = peer.now();
        return phase != Phase.RESTING;
    }

    private boolean backOffIfDiskFull() {
        String error = peer.diskFullError();
        if (error != null) {
            backOff(error);
        }
        return error != null;
    }

    /**
     * Pauses replication after a failure that an immediate retry would not fix. The follower still responds to
     * heartbeats meanwhile.
     */
    private void backOff(String reason) {
        backoffUntil(peer.now() + peer.timing.backoffTicks(), reason);
    }

    private void backoffUntil(long tick, String reason) {
        learner.drop();
        backoffReason = reason;
        backoffUntil = tick;
        phase = Phase.RESTING;
    }

    /**
     * Stops following until the leader changes. The current leader lacks entries that this peer has committed, and only
     * an operator may discard those entries.
     */
    private void stopAsDiverged(Zxid leaderAt) {
        backoffUntil(Long.MAX_VALUE, peer.divergedNote(leader, leaderAt));
    }

    @Override
    public String whyNotServing() {
        return backoffReason;
    }

    private void abandonLeader(String reason) {
        peer.disconnect(leader, reason);
        peer.startElection(reason);
    }

    @Override
    public void onHeartbeat(PeerId from, PaxosMessage.Heartbeat heartbeat) {
        heardAt = peer.now();
        round = heartbeat.round();
        sendPong();
    }

    private void sendPong() {
        peer.send(leader, new PaxosMessage.Pong(session, sync.isDone() ? round : 0, peer.isDiskLow()));
    }

    private void onRecoveredValuesComplete() {
        sync.valuesComplete();
        advanceSync();
    }

    private void advanceSync() {
        if (sync.advance()) {
            sendPong();
        }
    }

    @Override
    public void onAccept(PeerId from, PaxosMessage.Accept accept) {
        if (!isCurrentSession(from, accept.session())) {
            acceptor.rejectIfLower(from, accept.session().ballot());
            return;
        }
        if (!accept.payloads().isEmpty() && backOffIfDiskFull()) {
            return;
        }
        progressAt = peer.now();
        if (!accept.after().equals(peer.log.runEnd())) {
            abandonLeader("gap in the log: the leader sent the slots after " + accept.after()
                    + ", but this peer's last accepted slot is " + peer.log.runEnd());
            return;
        }
        if (accept.payloads().isEmpty()) {
            onRecoveredValuesComplete();
        }
        for (byte[] payload : accept.payloads()) {
            if (!acceptor.accept(ballot, acceptor.nextSlotToAccept(), payload)) {
                peer.startElection(
                        "leader " + leader + " uses ballot " + ballot + ", but this peer has promised a higher ballot");
                return;
            }
            accepted++;
        }
    }

    @Override
    public void onDecided(PeerId from, PaxosMessage.Decided decided) {
        if (!isCurrentSession(from, decided.session())) {
            return;
        }
        String error = learner.decided(ballot, decided.last(), decided.chain());
        if (error != null) {
            abandonLeader(error);
        } else if (decided.serve() && phase == Phase.JOINED) {
            onRecoveredValuesComplete(); // a leader before release 0.6.0 gives no earlier sign
            phase = Phase.SERVING;
            peer.emit(new Effect.Synchronized(leader, Effect.SyncMode.DIFF, joinedAt, accepted));
            peer.statusChanged();
        }
    }

    @Override
    public void onStored(PeerId from, PaxosMessage.Stored stored) {
        if (isCurrentSession(from, stored.session())) {
            leaderStored = Zxid.max(leaderStored, stored.last());
            decideEarly();
        }
    }

    /** Decides the slots whose values both this peer and the leader have durably accepted under this ballot. */
    private void decideEarly() {
        if (phase == Phase.SERVING) {
            peer.log.decide(Zxid.min(leaderStored, peer.log.durableRunEnd()), ballot);
        }
    }

    // ---- snapshot transfer

    @Override
    public void onSnap(PeerId from, PaxosMessage.Snap snap) {
        if (!isCurrentSession(from, snap.session()) || phase != Phase.JOINED) {
            return;
        }
        if (backOffIfDiskFull()) {
            return;
        }
        if (snap.zxid().isAfter(peer.log.decided())) {
            peer.olderSnapshots = 0;
            learner.fetch(leader, snap);
            phase = Phase.FETCHING;
            progressAt = peer.now();
        } else if (++peer.olderSnapshots > OLDER_SNAPSHOTS_MAX) {
            stopAsDiverged(snap.zxid());
        } else {
            backOff("the snapshot offered by leader " + leader + " (zxid " + snap.zxid()
                    + ") is no newer than this peer's state");
        }
    }

    /** Returns whether this follower accepts the downloaded snapshot. If not, the caller deletes the snapshot file. */
    boolean onSnapshotFetched(Input.SnapshotFetched fetched) {
        if (!learner.awaits(fetched.transfer())) {
            return false;
        }
        if (fetched.lineage() == Lineage.LACKS_CHANGES) {
            stopAsDiverged(fetched.zxid());
            return false;
        }
        String error = learner.fetched(fetched);
        if (error != null) {
            abandonLeader(error);
            return false;
        }
        phase = Phase.INSTALLING;
        progressAt = peer.now();
        return true;
    }

    void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        if (learner.awaits(failed.transfer())) {
            backOff("snapshot download failed: " + failed.reason());
        }
    }

    @Override
    public void persisted() {
        advanceSync();
        decideEarly();
        if (phase == Phase.INSTALLING && !peer.log.isInstalling()) {
            join();
        }
    }

    // ---- other events

    @Override
    public void onProbe(PeerId from, PaxosMessage.Probe probe) {
        if (from.equals(leader)) {
            peer.startElection("leader " + leader + " has stepped down");
            return;
        }
        peer.send(from, new PaxosMessage.ProbeAnswer(probe.probe(), false, peer.log.promised()));
    }

    @Override
    public void onAdmit(PeerId from, PaxosMessage.Admit admit) {
        if (isCurrentSession(from, admit.session()) && phase == Phase.SERVING) {
            peer.bootstrap.promoteToVoter(peer);
        }
    }

    @Override
    public void onTakeOver(PeerId from, PaxosMessage.TakeOver takeOver) {
        if (isCurrentSession(from, takeOver.session()) && peer.bootstrap.isVoter()) {
            peer.propose(true);
        }
    }

    @Override
    public void tick() {
        if (peer.leaderTimeout().expired(leader, heardAt, peer.now())) {
            peer.startElection("heartbeat timeout: no message from leader " + leader);
        } else if (phase == Phase.RESTING) {
            if (peer.now() >= backoffUntil) {
                abandonLeader(backoffReason);
            }
        } else if (phase != Phase.SERVING && isOverdue()) {
            abandonLeader("timed out synchronizing with leader " + leader + " in phase " + phase);
        }
    }

    private boolean isOverdue() {
        return phase == Phase.FETCHING || phase == Phase.INSTALLING
                ? peer.ticksWithoutSnapshotProgress(progressAt) > peer.timing.stateTransferTicksMax()
                : peer.now() - progressAt > peer.timing.initTicks();
    }

    @Override
    public void endOfBatch() {
        Zxid end = peer.log.runEnd();
        if (end.isAfter(acknowledged) && phase != Phase.FETCHING && phase != Phase.INSTALLING) {
            acknowledged = end;
            peer.send(leader, new PaxosMessage.Accepted(session, end));
        }
    }

    @Override
    public void linkDown(PeerId other) {
        if (other.equals(leader)) {
            peer.startElection("the link to leader " + leader + " is down");
        }
    }
}
