package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.health.PeerHealth;
import io.fluxkeeper.core.consensus.lead.LeaderRole;
import io.fluxkeeper.core.consensus.zab.ZabFollower.Phase;
import io.fluxkeeper.core.consensus.zab.ZabMessage.Vote;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The role of a Zab leader, which is only prospective until a quorum has synchronized with it. Delegates to
 * {@link Discovery}, {@link Synchronization} and {@link Broadcast}.
 */
final class ZabLeading extends LeaderRole<ZabFollower> implements ZabRole, Synchronization.Sender {
    private final ZabPeer peer;
    private final long electedRound;
    private final Map<PeerId, ZabMessage.FollowerInfo> waiting;

    private final Discovery discovery;
    private final Synchronization synchronization;
    private final Broadcast broadcast;
    /** The tick at which discovery or synchronization last made progress. */
    private long progressAt;

    private long transfers;

    /**
     * Creates the role for a peer that has won the election.
     *
     * @param waiting FOLLOWERINFO messages that arrived before this peer knew that it had won
     */
    ZabLeading(ZabPeer peer, PeerHealth health, Map<PeerId, ZabMessage.FollowerInfo> waiting) {
        super(peer, health, peer.timing.ofLeader());
        this.peer = peer;
        this.waiting = new TreeMap<>(waiting);
        this.electedRound = peer.round;
        discovery = new Discovery(peer, this);
        synchronization = new Synchronization(peer, this);
        broadcast = new Broadcast(peer, this);
    }

    @Override
    public boolean isServing() {
        return broadcast.isEstablished();
    }

    @Override
    public Vote vote() {
        return new Vote(
                Role.LEADING, electedRound, new Candidate(peer.log.currentEpoch(), peer.log.last(), peer.self()));
    }

    @Override
    public void enter() {
        progressAt = peer.now();
        peer.sendToAll(vote());
        discovery.begin();
        for (Map.Entry<PeerId, ZabMessage.FollowerInfo> early : waiting.entrySet()) {
            if (!hasSteppedDown()) {
                onFollowerInfo(early.getKey(), early.getValue());
            }
        }
    }

    @Override
    public void leave() {
        super.leave();
        if (!isServing()) {
            peer.backoff.onFailure(peer.now());
        }
    }

    // ---- callbacks from the phases

    @Override
    public ZabFollowerSession sessionOf(ZabFollower follower) {
        return new ZabFollowerSession(discovery.epoch(), follower.join);
    }

    /** The id includes the epoch. That makes it unique, because at most one leader per epoch completes discovery. */
    @Override
    public long nextTransfer() {
        return Zxid.of(epoch(), ++transfers).value();
    }

    long epoch() {
        return discovery.epoch();
    }

    @Override
    protected long leadership() {
        return discovery.epoch();
    }

    /** Starts synchronization, after discovery has confirmed that this peer has the newest log in a quorum. */
    void discovered() {
        progressAt = peer.now();
        broadcast.begin(discovery.epoch());
        for (ZabFollower follower : followers()) {
            if (follower.phase == Phase.EPOCH_ACKED) {
                synchronization.begin(follower);
            }
        }
        broadcast.establishWhenQuorum();
    }

    @Override
    protected void release(ZabFollower follower) {
        discovery.left(follower);
        synchronization.release(follower);
    }

    // ---- messages from followers

    @Override
    public void onFollowerInfo(PeerId from, ZabMessage.FollowerInfo info) {
        ZabFollower before = follower(from);
        if (before != null && before.join >= info.join()) {
            return;
        }
        if (info.ensembleId() != peer.bootstrap.ensembleId()) {
            peer.disconnect(from, "peer " + from + " belongs to another ensemble");
            return;
        }
        if (before != null) {
            forget(before);
        }
        peer.sawEpoch(info.acceptedEpoch());
        ZabFollower follower = new ZabFollower(from, info, peer.now());
        add(follower);
        discovery.joined(follower);
    }

    @Override
    public void onAckEpoch(PeerId from, ZabMessage.AckEpoch ack) {
        ZabFollower follower = sender(from, ack.session());
        if (follower == null || follower.phase != Phase.JOINED) {
            return;
        }
        follower.phase = Phase.EPOCH_ACKED;
        follower.epochCounts = ack.counts();
        follower.currentEpoch = ack.currentEpoch();
        follower.last = ack.last();
        follower.lastChain = ack.chain();
        if (discovery.isDone() || ack.counts()) {
            progressAt = peer.now();
        }
        if (discovery.isDone()) {
            synchronization.begin(follower);
        } else {
            discovery.epochAcked(follower);
        }
    }

    @Override
    public void onTruncRefused(PeerId from, ZabMessage.TruncRefused refused) {
        ZabFollower follower = sender(from, refused.session());
        if (follower != null) {
            synchronization.truncRefused(follower, refused);
        }
    }

    @Override
    public void onSyncProgress(PeerId from, ZabMessage.SyncProgress progress) {
        ZabFollower follower = sender(from, progress.session());
        if (follower != null) {
            progressAt = peer.now();
            synchronization.progress(follower, progress.received());
        }
    }

    @Override
    public void onAckNewLeader(PeerId from, ZabMessage.AckNewLeader ack) {
        ZabFollower follower = sender(from, ack.session());
        if (follower == null || follower.phase != Phase.NEW_LEADER_SENT || dropIfAckInvalid(follower, ack.last())) {
            return;
        }
        progressAt = peer.now();
        synchronization.synced(follower);
        follower.phase = Phase.SYNCED;
        follower.promoteAfterRound(pings().nextRound());
        broadcast.acked(follower, ack.last());
        broadcast.synced(follower);
    }

    @Override
    public void onAck(PeerId from, ZabMessage.Ack ack) {
        ZabFollower follower = sender(from, ack.session());
        if (follower != null && follower.isSynced() && !dropIfAckInvalid(follower, ack.last())) {
            broadcast.acked(follower, ack.last());
        }
    }

    @Override
    public void onPong(PeerId from, ZabMessage.Pong pong) {
        answered(from, pong.session(), pong.round(), pong.diskLow());
        ZabFollower follower = discovery.isDone() ? null : follower(from);
        if (follower != null) {
            discovery.answered(follower);
        }
    }

    @Override
    public void onVote(PeerId from, Vote theirs) {
        if (theirs.role() == Role.LOOKING) {
            peer.send(from, vote());
        }
    }

    // ---- messages to followers

    @Override
    protected boolean mayPing() {
        return epoch() != 0;
    }

    @Override
    protected void sendPings(long round) {
        for (ZabFollower follower : followers()) {
            peer.sendNow(follower.id(), new ZabMessage.Ping(sessionOf(follower), round));
        }
    }

    @Override
    protected void sendAdmit(ZabFollower learner) {
        peer.sendNow(learner.id(), new ZabMessage.Admit(sessionOf(learner)));
    }

    @Override
    protected void sendTo(ZabFollower follower) {
        synchronization.pump(follower);
        broadcast.sendCommit(follower);
    }

    @Override
    protected boolean knowsCommitted(ZabFollower follower, Zxid last) {
        return follower.commitSent.equals(last);
    }

    @Override
    protected void transferTo(ZabFollower successor, String note) {
        peer.sendNow(successor.id(), new ZabMessage.TakeOver(sessionOf(successor)));
        peer.startElectionFor(successor.id(), note);
    }

    // ---- timeouts and disk events

    @Override
    protected void ticked() {
        synchronization.tick();
    }

    @Override
    protected @Nullable String whyStepDown() {
        if (isServing()) {
            return peer.now() - quorumHeardAt() > peer.timing.syncTicks()
                    ? "heartbeat timeout: lost contact with a quorum of followers"
                    : null;
        }
        return isOverdue() ? "timed out waiting for a quorum of followers for epoch " + epoch() : null;
    }

    private boolean isOverdue() {
        return synchronization.isTransferring()
                ? peer.ticksWithoutSnapshotProgress(progressAt) > peer.timing.stateTransferTicksMax()
                : peer.now() - progressAt > peer.timing.initTicks();
    }

    /**
     * Returns how many ticks the follower may stay silent. The timeout is longer until the follower has sent ACKEPOCH,
     * because it does not respond to pings before then.
     */
    @Override
    protected int timeoutFor(ZabFollower follower) {
        return follower.phase == Phase.JOINED ? peer.timing.initTicks() : super.timeoutFor(follower);
    }

    @Override
    protected void stepDown(String reason) {
        peer.startElection(reason);
    }

    @Override
    public void persisted() {
        discovery.decideWhenQuorum();
        if (!hasSteppedDown()) {
            broadcast.persisted();
        }
    }

    @Override
    public void snapshotPinned(Input.SnapshotPinned pinned) {
        synchronization.snapshotPinned(pinned);
    }

    @Override
    public void snapshotReleased(long transfer) {
        synchronization.snapshotReleased(transfer);
    }

    /** Proposes an entry and returns its zxid. If the epoch has run out of zxids, steps down and returns null. */
    @Override
    public @Nullable Zxid propose(byte[] payload) {
        return broadcast.propose(payload);
    }

    // The following messages can only come from another leader, so they are ignored.

    @Override
    public void onLeaderInfo(PeerId from, ZabMessage.LeaderInfo info) {}

    @Override
    public void onDiff(PeerId from, ZabMessage.Diff diff) {}

    @Override
    public void onTrunc(PeerId from, ZabMessage.Trunc trunc) {}

    @Override
    public void onSnap(PeerId from, ZabMessage.Snap snap) {}

    @Override
    public void onNewLeader(PeerId from, ZabMessage.NewLeader newLeader) {}

    @Override
    public void onUpToDate(PeerId from, ZabMessage.UpToDate upToDate) {}

    @Override
    public void onProposals(PeerId from, ZabMessage.Proposals proposals) {}

    @Override
    public void onCommit(PeerId from, ZabMessage.Commit commit) {}

    @Override
    public void onPing(PeerId from, ZabMessage.Ping ping) {}

    @Override
    public void onAdmit(PeerId from, ZabMessage.Admit admit) {}

    @Override
    public void onTakeOver(PeerId from, ZabMessage.TakeOver takeOver) {}
}
