package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.zab.ZabFollower.Phase;
import org.jspecify.annotations.Nullable;

/**
 * Zab's phase 3 on the leader: log replication. The leader is established once a quorum has acknowledged NEWLEADER, and
 * then proposes entries, counts acknowledgements and commits.
 */
final class Broadcast {
    private final ZabPeer peer;
    private final ZabLeading leading;
    /** The new epoch; 0 until discovery is done. */
    private long epoch;
    /**
     * The journal batch that records the leader's new currentEpoch. Once this batch is durable, the leader counts
     * itself as having acknowledged NEWLEADER.
     */
    private long epochBatch;
    /** The end of the leader's log at the start of the epoch. */
    private Zxid initialLast = Zxid.ZERO;

    private boolean established;
    private long counter;

    Broadcast(ZabPeer peer, ZabLeading leading) {
        this.peer = peer;
        this.leading = leading;
    }

    boolean isEstablished() {
        return established;
    }

    /** Makes this peer's log the initial history of the new epoch. */
    void begin(long newEpoch) {
        epoch = newEpoch;
        initialLast = peer.log.last();
        peer.log.lead(newEpoch);
        epochBatch = peer.log.openBatch();
    }

    void persisted() {
        establishWhenQuorum();
        advance();
    }

    /** A follower has acknowledged NEWLEADER. */
    void synced(ZabFollower follower) {
        if (established) {
            sendUpToDate(follower);
        } else {
            establishWhenQuorum();
        }
    }

    void establishWhenQuorum() {
        if (established || epoch == 0 || !peer.log.isDurable(epochBatch)) {
            return;
        }
        if (leading.isQuorum(ZabFollower::isSynced)) {
            leading.checkMayDecide();
            established = true;
            peer.log.commit(initialLast); // commit first: waiting reads take their read index on the status change
            peer.statusChanged();
            advance();
            for (ZabFollower follower : leading.followers()) {
                if (follower.phase == Phase.SYNCED) {
                    sendUpToDate(follower);
                }
            }
        }
    }

    /**
     * Sends UPTODATE, which lets the follower start serving. The message carries the leader's current commit position,
     * not the position that the follower acknowledged.
     */
    private void sendUpToDate(ZabFollower follower) {
        follower.phase = Phase.UP_TO_DATE;
        follower.commitSent = Zxid.min(peer.log.committed(), follower.sent());
        peer.sendNow(follower.id(), new ZabMessage.UpToDate(leading.sessionOf(follower), peer.log.committed()));
    }

    /** Proposes an entry and returns its zxid. If the epoch has run out of zxids, steps down and returns null. */
    @Nullable Zxid propose(byte[] payload) {
        Invariant.check(established, "cannot propose before epoch %d is established", epoch);
        if (counter >= peer.limits.counterMax()) {
            peer.startElection("epoch " + epoch + " ran out of zxids at counter " + counter + "; starting a new epoch");
            return null;
        }
        counter++;
        return peer.log.propose(Zxid.of(epoch, counter), payload).zxid();
    }

    /** Records that all entries up to {@code last} are durable at the follower. */
    void acked(ZabFollower follower, Zxid last) {
        follower.acked(last);
        advance();
    }

    /**
     * Commits the entries that are durable on a quorum. The leader counts toward the quorum only for entries that are
     * durable on its own disk.
     */
    private void advance() {
        if (!established) {
            return;
        }
        long held = leading.quorumHighest(
                follower -> follower.isSynced() ? follower.acked().value() : 0,
                peer.log.durable().value());
        if (held > peer.log.committed().value()) {
            leading.checkMayDecide();
            peer.log.commit(new Zxid(held));
        }
    }

    /** Tells the follower what it may commit, now or after its own fsync. */
    void sendCommit(ZabFollower follower) {
        if (follower.phase != Phase.UP_TO_DATE) {
            return;
        }
        Zxid committed = Zxid.min(peer.log.committed(), follower.sent());
        if (committed.isAfter(follower.commitSent) && leading.earlyCommit().isWorthSending(follower, committed)) {
            follower.commitSent = committed;
            peer.sendNow(follower.id(), new ZabMessage.Commit(leading.sessionOf(follower), committed));
        }
        Zxid stored = leading.earlyCommit().nextReport(follower);
        if (stored != null) {
            peer.sendNow(follower.id(), new ZabMessage.Stored(leading.sessionOf(follower), stored));
        }
    }
}
