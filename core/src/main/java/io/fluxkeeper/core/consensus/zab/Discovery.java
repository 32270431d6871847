package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.Promises;
import io.fluxkeeper.core.consensus.zab.ZabFollower.Phase;

/**
 * Zab's phase 1 on the leader. Picks an epoch higher than any that a quorum has promised, and verifies that no peer in
 * that quorum has a newer log than the leader.
 */
final class Discovery {
    private final ZabPeer peer;
    private final ZabLeading leading;
    private final Promises promises;
    /** The proposed epoch; 0 until a quorum has joined. */
    private long epoch;
    /** The journal batch with the leader's own promise. */
    private long promiseBatch;

    private boolean done;

    Discovery(ZabPeer peer, ZabLeading leading) {
        this.peer = peer;
        this.leading = leading;
        promises = new Promises(peer);
    }

    long epoch() {
        return epoch;
    }

    boolean isDone() {
        return done;
    }

    void begin() {
        proposeEpochWhenQuorum();
    }

    /** Handles a FOLLOWERINFO. */
    void joined(ZabFollower follower) {
        if (epoch == 0) {
            proposeEpochWhenQuorum();
        } else if (follower.acceptedEpoch > epoch) {
            // The follower has promised a higher epoch, so it can never join this leader's epoch. Restart the election
            // to pick a higher epoch.
            peer.startElection("peer " + follower.id() + " has promised epoch " + follower.acceptedEpoch
                    + ", which is higher than this leader's epoch " + epoch);
        } else {
            sendLeaderInfo(follower);
            restartIfStuck();
        }
    }

    /**
     * Restarts the election if a quorum has joined but cannot complete discovery. A follower may promise this epoch and
     * lose its link before its ACKEPOCH reaches the leader. After reconnecting, the follower can only repeat the
     * promise, and a repeated promise does not count toward the quorum. With too many such followers, discovery would
     * wait forever.
     */
    private void restartIfStuck() {
        if (!done && leading.isQuorum(follower -> true) && !leading.isQuorum(this::canCount)) {
            peer.startElection("epoch " + epoch
                    + " has no quorum: some followers reconnected during discovery,"
                    + " so their promises cannot be counted. Retrying with a new epoch");
        }
    }

    private boolean canCount(ZabFollower follower) {
        return follower.phase == Phase.JOINED ? follower.acceptedEpoch < epoch : follower.epochCounts;
    }

    private void proposeEpochWhenQuorum() {
        if (!leading.isQuorum(follower -> true)) {
            return;
        }
        long next = peer.nextEpoch();
        epoch = next;
        peer.sawEpoch(next);
        peer.log.promise(next);
        promiseBatch = peer.log.openBatch();
        leading.followers().forEach(this::sendLeaderInfo);
        decideWhenQuorum();
    }

    private void sendLeaderInfo(ZabFollower follower) {
        peer.send(follower.id(), new ZabMessage.LeaderInfo(leading.sessionOf(follower)));
    }

    /** Handles an ACKEPOCH. */
    void epochAcked(ZabFollower follower) {
        if (!follower.isVoter()) {
            return;
        }
        if (follower.epochCounts) {
            promises.add(follower.id(), leading.pings().nextRound());
            decideWhenQuorum();
        } else {
            restartIfStuck();
        }
    }

    /** Handles the answer to a ping. */
    void answered(ZabFollower follower) {
        promises.answered(follower.id(), follower.answeredRound());
        decideWhenQuorum();
    }

    void left(ZabFollower follower) {
        promises.remove(follower.id());
    }

    /**
     * The leader never fetches a follower's log; it steps down if a voter's log is newer. Because of this check, safety
     * does not depend on the leader election. An observer's log decides nothing, since no election could prefer it.
     */
    void decideWhenQuorum() {
        if (done || epoch == 0) {
            return;
        }
        for (ZabFollower follower : leading.followers()) {
            if (hasPromised(follower)
                    && follower.isVoter()
                    && peer.voterTracker.isVoter(follower.id())
                    && isAhead(follower)) {
                peer.startElection("follower " + follower.id() + " is ahead of the leader: its last zxid is "
                        + follower.last + " and its current epoch is " + follower.currentEpoch);
                return;
            }
        }
        if (!peer.log.isDurable(promiseBatch) || !leading.isQuorum(Discovery::hasPromised)) {
            return;
        }
        if (promises.areConfirmed()) {
            done = true;
            leading.discovered();
        } else if (promises.hasArrivedSince(leading.pings().round())) {
            leading.pings().begin();
        }
    }

    private static boolean hasPromised(ZabFollower follower) {
        return follower.epochCounts && follower.phase != Phase.JOINED;
    }

    private boolean isAhead(ZabFollower follower) {
        int byEpoch = Long.compare(follower.currentEpoch, peer.log.currentEpoch());
        return byEpoch > 0 || (byEpoch == 0 && follower.last.isAfter(peer.log.last()));
    }
}
