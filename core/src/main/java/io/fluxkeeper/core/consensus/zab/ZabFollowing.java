package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.zab.ZabMessage.Vote;
import org.jspecify.annotations.Nullable;

/**
 * The role of a Zab follower, which begins when the peer sends FOLLOWERINFO. Learners and observers use this role too,
 * but do not count in quorums.
 */
final class ZabFollowing implements ZabRole {
    /**
     * How many outdated snapshot offers in a row the follower tolerates before it assumes that the logs have diverged.
     * An offer is outdated if the snapshot is older than the follower's state.
     */
    private static final int OLDER_SNAPSHOTS_MAX = 5;

    private final ZabPeer peer;
    private final PeerId leader;
    private final long join;
    /** The election round that chose this leader. If the leader votes in a later round, it has stepped down. */
    private final long electedRound;

    private final FollowerSynchronization synchronization;

    private Phase phase = Phase.DISCOVERY;
    /** This follower's session with the leader; null until LEADERINFO arrives. */
    private @Nullable ZabFollowerSession session;

    /** Why the follower is backing off; empty if it is not. */
    private String backoffReason = "";

    private long backoffUntil;

    private long heardAt;
    private long progressAt;
    private long sentAt;
    /** The last position acknowledged to the leader. */
    private Zxid acknowledged = Zxid.ZERO;
    /** The leader's commit position, which may be ahead of the entries received. */
    private Zxid leaderCommitted = Zxid.ZERO;

    /** The last entry that the leader has reported as durable on its disk. */
    private Zxid leaderStored = Zxid.ZERO;

    private enum Phase {
        /** FOLLOWERINFO sent. */
        DISCOVERY,
        /** ACKEPOCH sent; waiting for DIFF, TRUNC or SNAP. */
        EPOCH_ACKED,
        /** Receiving entries or a snapshot. */
        STAGING,
        /** NEWLEADER processed: the entries and the epoch are in the journal. */
        SYNCED,
        /** UPTODATE received. */
        SERVING,
        /**
         * The follower is backing off after a failure. It stays in this phase until the next retry. If its log has
         * diverged from the leader's, it stays until the leader changes.
         */
        RESTING
    }

    ZabFollowing(ZabPeer peer, PeerId leader) {
        this.peer = peer;
        this.leader = leader;
        this.join = peer.nextJoin();
        this.electedRound = peer.round;
        synchronization = new FollowerSynchronization(peer, leader, peer.log::adopt);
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
    public boolean isServing() {
        return phase == Phase.SERVING;
    }

    @Override
    public Vote vote() {
        return new Vote(Role.FOLLOWING, electedRound, new Candidate(peer.log.currentEpoch(), peer.log.last(), leader));
    }

    @Override
    public void enter() {
        heardAt = peer.now();
        progressAt = peer.now();
        sendFollowerInfo();
        peer.sendToAll(vote());
    }

    private void sendFollowerInfo() {
        sentAt = peer.now();
        peer.send(
                leader,
                new ZabMessage.FollowerInfo(
                        peer.bootstrap.ensembleId(), join, peer.log.acceptedEpoch(), peer.bootstrap.isVoter()));
    }

    @Override
    public void leave() {
        synchronization.drop();
    }

    // ---- discovery

    @Override
    public void onLeaderInfo(PeerId from, ZabMessage.LeaderInfo info) {
        long epoch = info.session().epoch();
        if (!from.equals(leader) || info.session().join() != join) {
            return;
        }
        if (phase != Phase.DISCOVERY) {
            peer.startElection("leader " + leader + " restarted discovery with epoch " + epoch);
            return;
        }
        if (epoch < peer.log.acceptedEpoch()) {
            peer.startElection("leader " + leader + " proposes epoch " + epoch
                    + ", but this peer has already promised epoch " + peer.log.acceptedEpoch());
            return;
        }
        // If this peer has already promised this epoch, that promise may have gone to another prospective leader. A
        // repeated promise must not count toward the quorum, or two leaders could win the same epoch.
        boolean counts = epoch > peer.log.acceptedEpoch();
        if (counts) {
            peer.log.promise(epoch);
        }
        peer.sawEpoch(epoch);
        session = info.session();
        heard();
        enter(Phase.EPOCH_ACKED);
        InMemoryLog history = peer.log.history();
        peer.send(
                leader,
                new ZabMessage.AckEpoch(
                        info.session(), counts, peer.log.currentEpoch(), history.last(), history.lastChain()));
    }

    private void enter(Phase next) {
        phase = next;
        progressAt = peer.now();
    }

    private void heard() {
        heardAt = peer.now();
    }

    /** Whether the message belongs to the current session with this leader, and the follower is not backing off. */
    private boolean isCurrentSession(PeerId from, ZabFollowerSession theirs) {
        return isFromLeader(from, theirs) && phase != Phase.RESTING;
    }

    private boolean isFromLeader(PeerId from, ZabFollowerSession theirs) {
        if (!from.equals(leader) || !theirs.equals(session)) {
            return false;
        }
        heard();
        return true;
    }

    // ---- synchronization

    @Override
    public void onDiff(PeerId from, ZabMessage.Diff diff) {
        if (isCurrentSession(from, diff.session()) && expects(Phase.EPOCH_ACKED, "DIFF")) {
            stageOrAbandon(synchronization.begin(diff));
        }
    }

    @Override
    public void onTrunc(PeerId from, ZabMessage.Trunc trunc) {
        if (!isCurrentSession(from, trunc.session()) || !expects(Phase.EPOCH_ACKED, "TRUNC")) {
            return;
        }
        if (peer.log.committed().isAfter(trunc.to())) {
            stopAsDiverged(trunc.to()); // the leader lacks entries that are committed here
        } else {
            enter(synchronization.begin(trunc) ? Phase.STAGING : Phase.EPOCH_ACKED);
        }
    }

    @Override
    public void onSnap(PeerId from, ZabMessage.Snap snap) {
        if (isCurrentSession(from, snap.session()) && expects(Phase.EPOCH_ACKED, "SNAP")) {
            if (backOffIfDiskFull()) {
                return;
            }
            if (peer.log.delivered().isAfter(snap.zxid())) {
                rejectOlderSnapshot(snap.zxid());
            } else {
                peer.olderSnapshots = 0;
                synchronization.begin(snap);
                enter(Phase.STAGING);
            }
        }
    }

    /**
     * Rejects a snapshot that is older than this peer's state. A leader's checkpoint may briefly lag behind its log, so
     * the follower retries a few times before it concludes that the logs have diverged.
     */
    private void rejectOlderSnapshot(Zxid offered) {
        if (++peer.olderSnapshots > OLDER_SNAPSHOTS_MAX) {
            stopAsDiverged(offered);
        } else {
            backOff("the snapshot offered by leader " + leader + " (zxid " + offered
                    + ") is older than this peer's state");
        }
    }

    private void stageOrAbandon(@Nullable String error) {
        if (error == null) {
            enter(Phase.STAGING);
        } else {
            abandonLeader(error);
        }
    }

    /** Ends the session and returns false if the message is not valid in the current phase. */
    private boolean expects(Phase expected, String name) {
        if (phase != expected) {
            abandonLeader("protocol error: the leader sent an unexpected " + name + " in phase " + phase);
            return false;
        }
        return true;
    }

    private void abandonLeader(String reason) {
        peer.disconnect(leader, reason);
        peer.startElection(reason);
    }

    private boolean backOffIfDiskFull() {
        String error = peer.diskFullError();
        if (error != null) {
            backOff(error);
        }
        return error != null;
    }

    /**
     * Pauses before the next attempt to synchronize, because an immediate retry would fail too. The follower still
     * responds to pings during the pause.
     */
    private void backOff(String reason) {
        backoffUntil(peer.now() + peer.timing.backoffTicks(), reason);
    }

    private void backoffUntil(long tick, String reason) {
        synchronization.drop();
        backoffReason = reason;
        backoffUntil = tick;
        enter(Phase.RESTING);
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

    @Override
    public void onProposals(PeerId from, ZabMessage.Proposals proposals) {
        if (!isCurrentSession(from, proposals.session())) {
            return;
        }
        if (backOffIfDiskFull()) {
            return;
        }
        for (ReplicatedEntry entry : proposals.entries()) {
            String error = isSynced() ? append(entry) : synchronization.stageEntry(entry);
            if (error != null) {
                abandonLeader(error);
                return;
            }
        }
        progressAt = peer.now();
    }

    private boolean isSynced() {
        return phase == Phase.SYNCED || phase == Phase.SERVING;
    }

    /**
     * Appends the entry to the log and returns null. If the log already has the entry, only schedules another
     * acknowledgement. Returns an error message if the entry does not follow the end of the log.
     */
    private @Nullable String append(ReplicatedEntry entry) {
        InMemoryLog history = peer.log.history();
        if (history.contains(entry.zxid(), entry.chain())) {
            acknowledged = Zxid.ZERO;
            return null;
        }
        if (!entry.zxid().follows(history.last()) || !entry.isChainedTo(history.last(), history.lastChain())) {
            return "gap in the log: received entry " + entry + " does not follow the last entry " + history.last();
        }
        peer.log.append(entry);
        return null;
    }

    @Override
    public void onNewLeader(PeerId from, ZabMessage.NewLeader newLeader) {
        if (!isCurrentSession(from, newLeader.session()) || !expects(Phase.STAGING, "NEWLEADER")) {
            return;
        }
        String error = synchronization.end(newLeader);
        if (error == null) {
            progressAt = peer.now();
            adoptWhenComplete();
        } else {
            abandonLeader(error);
        }
    }

    private void adoptWhenComplete() {
        Zxid end = synchronization.completeUpTo();
        if (end != null && peer.log.committed().isAfter(end)) {
            stopAsDiverged(end);
            return;
        }
        ZabMessage.NewLeader adopted = synchronization.adoptWhenComplete();
        if (adopted != null) {
            enter(Phase.SYNCED);
            acknowledged = adopted.last();
            peer.send(leader, new ZabMessage.AckNewLeader(adopted.session(), adopted.last()));
        }
    }

    @Override
    public boolean onSnapshotFetched(Input.SnapshotFetched fetched) {
        if (!synchronization.awaits(fetched.transfer())) {
            return false;
        }
        if (fetched.lineage() == Lineage.LACKS_CHANGES) {
            stopAsDiverged(fetched.zxid());
            return false;
        }
        String error = synchronization.fetched(fetched);
        if (error != null) {
            abandonLeader(error);
            return false;
        }
        progressAt = peer.now();
        adoptWhenComplete();
        return true;
    }

    @Override
    public void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        if (synchronization.awaits(failed.transfer())) {
            backOff("snapshot download failed: " + failed.reason());
        }
    }

    @Override
    public void snapshotPinned(Input.SnapshotPinned pinned) {
        peer.emit(new Effect.ReleaseSnapshot(pinned.transfer()));
    }

    // ---- broadcast

    @Override
    public void onUpToDate(PeerId from, ZabMessage.UpToDate upToDate) {
        if (isCurrentSession(from, upToDate.session()) && expects(Phase.SYNCED, "UPTODATE")) {
            enter(Phase.SERVING);
            commit(upToDate.committed());
        }
    }

    @Override
    public void onCommit(PeerId from, ZabMessage.Commit commit) {
        if (!isCurrentSession(from, commit.session()) || !expects(Phase.SERVING, "COMMIT")) {
            return;
        }
        // A COMMIT cannot overtake its entries, because both use the same ordered channel.
        if (commit.last().isAfter(peer.log.last())) {
            abandonLeader("gap in the log: received a COMMIT for zxid " + commit.last()
                    + ", but this peer's log ends at " + peer.log.last());
            return;
        }
        commit(commit.last());
    }

    @Override
    public void onStored(PeerId from, ZabMessage.Stored stored) {
        if (isCurrentSession(from, stored.session()) && expects(Phase.SERVING, "STORED")) {
            leaderStored = Zxid.max(leaderStored, stored.last());
            commitEarly();
        }
    }

    /** Commits the entries that are durable both here and at the leader. */
    private void commitEarly() {
        peer.log.commit(Zxid.min(leaderStored, peer.log.durable()));
    }

    /** Commits only up to the end of the local log, because UPTODATE may cover entries that are still in flight. */
    private void commit(Zxid committed) {
        leaderCommitted = Zxid.max(leaderCommitted, committed);
        peer.log.commit(Zxid.min(leaderCommitted, peer.log.last()));
    }

    @Override
    public void onPing(PeerId from, ZabMessage.Ping ping) {
        if (isFromLeader(from, ping.session())) {
            peer.sendNow(leader, new ZabMessage.Pong(ping.session(), ping.round(), peer.isDiskLow()));
        }
    }

    @Override
    public void onAdmit(PeerId from, ZabMessage.Admit admit) {
        if (isCurrentSession(from, admit.session()) && expects(Phase.SERVING, "ADMIT")) {
            peer.bootstrap.promoteToVoter(peer);
        }
    }

    @Override
    public void onTakeOver(PeerId from, ZabMessage.TakeOver takeOver) {
        if (isCurrentSession(from, takeOver.session())) {
            peer.startElection("leader " + leader + " is transferring leadership");
        }
    }

    // ---- other events

    @Override
    public void onVote(PeerId from, Vote theirs) {
        if (from.equals(leader) && hasLeft(theirs)) {
            leaderLeft(theirs.candidate());
        } else if (theirs.role() == Role.LOOKING) {
            peer.send(from, vote());
        }
    }

    /**
     * Starts an election after the leader has stepped down. In a leader transfer, the old leader votes for its
     * successor, which has the whole log and free disk space. This peer votes for the successor too in two cases: if
     * this peer is low on disk space, or if this peer's higher id would otherwise win the election.
     */
    private void leaderLeft(@Nullable Candidate successor) {
        String note = "leader " + leader + " has stepped down";
        boolean handedOver = successor != null && !successor.id().equals(leader);
        if (successor != null
                && (peer.isDiskLow() || handedOver && successor.id().compareTo(peer.self()) < 0)) {
            peer.startElectionFor(successor.id(), note);
        } else {
            peer.startElection(note);
        }
    }

    private boolean hasLeft(Vote leaderVote) {
        return switch (leaderVote.role()) {
            case LEADING -> false;
            case LOOKING -> leaderVote.round() > electedRound;
            case FOLLOWING -> leaderVote.round() >= electedRound;
        };
    }

    @Override
    public void tick() {
        if (phase == Phase.DISCOVERY && peer.now() - sentAt >= peer.timing.resendTicks()) {
            sendFollowerInfo();
        }
        if (phase == Phase.RESTING) {
            if (peer.now() >= backoffUntil) {
                abandonLeader(backoffReason);
            }
        } else if (isSynced() && peer.leaderTimeout().expired(leader, heardAt, peer.now())) {
            peer.startElection("heartbeat timeout: no message from leader " + leader);
        } else if (!isSynced() && synchronization.isOverdue(progressAt)) {
            abandonLeader("timed out synchronizing with leader " + leader + " in phase " + phase);
        }
    }

    @Override
    public void endOfBatch() {
        ZabFollowerSession mine = session;
        if (mine == null) {
            return;
        }
        synchronization.sendProgress(mine);
        if (isSynced()) {
            commitReceivedEntries();
            if (peer.log.last().isAfter(acknowledged)) {
                acknowledged = peer.log.last();
                peer.send(leader, new ZabMessage.Ack(mine, acknowledged));
            }
        }
    }

    private void commitReceivedEntries() {
        Zxid known = Zxid.min(leaderCommitted, peer.log.last());
        if (known.isAfter(peer.log.committed())) {
            peer.log.commit(known);
        }
    }

    @Override
    public void linkDown(PeerId other) {
        if (other.equals(leader)) {
            peer.startElection("the link to leader " + leader + " is down");
        }
    }

    @Override
    public void onMembershipStatus(PeerId other) {}

    @Override
    public void persisted() {
        commitEarly();
    }

    // The following messages are addressed to a leader, so a follower ignores them.

    @Override
    public void onFollowerInfo(PeerId from, ZabMessage.FollowerInfo info) {}

    @Override
    public void onAckEpoch(PeerId from, ZabMessage.AckEpoch ack) {}

    @Override
    public void onTruncRefused(PeerId from, ZabMessage.TruncRefused refused) {}

    @Override
    public void onSyncProgress(PeerId from, ZabMessage.SyncProgress progress) {}

    @Override
    public void onAckNewLeader(PeerId from, ZabMessage.AckNewLeader ack) {}

    @Override
    public void onAck(PeerId from, ZabMessage.Ack ack) {}

    @Override
    public void onPong(PeerId from, ZabMessage.Pong pong) {}
}
