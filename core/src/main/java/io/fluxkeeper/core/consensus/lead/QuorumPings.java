package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.LinkedPeer;
import java.util.ArrayDeque;

/**
 * Confirms leadership with rounds of pings (heartbeats). If a quorum responds to a round, no newer leader existed when
 * the round started. The reason is that a newer leader needs a promise from at least one peer of that quorum, and such
 * a peer would have stopped responding to this leader. Read indexes and the promotion of learners rely on this
 * guarantee.
 */
public final class QuorumPings {
    /** How many heartbeat timeouts a round may stay unconfirmed. By then, clients' heartbeats and syncs time out. */
    private static final int LAG_TIMEOUTS_MAX = 4;

    private final LinkedPeer peer;
    private final LeaderRole<?> leading;
    private final int pingTicks;
    private final ReadIndexes reads = new ReadIndexes();
    private long round;
    private long pingedAt = -1;

    /** The newest round at each tick, from the oldest that no quorum has answered. */
    private final ArrayDeque<Long> unconfirmed = new ArrayDeque<>();

    QuorumPings(LinkedPeer peer, LeaderRole<?> leading, int pingTicks) {
        this.peer = peer;
        this.leading = leading;
        this.pingTicks = pingTicks;
    }

    /** The number of the most recently started ping round. */
    public long round() {
        return round;
    }

    /** The number that the next ping round will have. */
    public long nextRound() {
        return round + 1;
    }

    /** Takes the last entry that can be committed by now as the read index. The next ping round confirms it. */
    void request(long token) {
        if (leading.isServing()) {
            reads.request(token, leading.earlyCommit().possiblyCommitted());
        } else {
            peer.emit(new Effect.ReadIndexLost(token));
        }
    }

    /** Starts one ping round for all read index requests of this input batch. */
    void endOfBatch() {
        if (reads.isWaiting()) {
            begin();
        }
    }

    /** Whether a quorum answers only very old rounds. Links that trickle would otherwise keep a useless leader in office. */
    boolean isQuorumLagging(int syncTicks) {
        return unconfirmed.size() > (long) LAG_TIMEOUTS_MAX * syncTicks;
    }

    void tick() {
        if (leading.isServing()) {
            // A follower that has yet to answer is still synchronizing, which has its own timeouts.
            long confirmed = leading.quorumHighest(
                    follower -> follower.answeredRound() == 0 ? round : follower.answeredRound(), round);
            unconfirmed.add(round);
            while (!unconfirmed.isEmpty() && unconfirmed.peek() <= confirmed) {
                unconfirmed.remove();
            }
        }
        if (leading.mayPing() && (pingedAt < 0 || peer.now() - pingedAt >= pingTicks)) {
            begin();
        }
    }

    public void begin() {
        round++;
        pingedAt = peer.now();
        reads.roundBegins(round);
        leading.sendPings(round);
        confirm();
    }

    void answered(Follower follower, long answeredRound, boolean diskLow) {
        follower.answered(Math.min(answeredRound, round), diskLow);
        confirm();
    }

    private void confirm() {
        if (leading.isServing()) {
            leading.checkMayDecide();
            long confirmed = leading.quorumHighest(Follower::answeredRound, round);
            reads.confirm(confirmed, peer::emit);
            leading.promoteLearners(confirmed);
        }
    }

    /** Fails all pending read index requests, because leadership has ended. */
    void failAll() {
        reads.failAll(peer::emit);
    }
}
