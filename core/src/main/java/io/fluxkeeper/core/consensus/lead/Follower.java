package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;

/** The leader's state for one follower. A new instance is created each time the follower joins. */
public abstract class Follower {
    private final PeerId id;
    private boolean voter;
    private Zxid sent;
    private Zxid acked;
    private Zxid storedSent = Zxid.ZERO;
    private final SendWindow window = new SendWindow();
    private long heardAt;
    private boolean diskLow;
    private long answeredRound = -1;
    private long promotionRound;
    private boolean admitSent;

    /**
     * Starts tracking a follower that has just joined.
     *
     * @param voter whether the follower's responses count toward a quorum; false for a learner
     * @param held the last position at which the follower's log is known to match the leader's
     */
    protected Follower(PeerId id, boolean voter, Zxid held, long now) {
        this.id = id;
        this.voter = voter;
        sent = held;
        acked = held;
        heardAt = now;
    }

    /**
     * Whether the follower is serving. A follower starts serving only after it has received all entries that the leader
     * had when the follower joined.
     */
    protected abstract boolean isServing();

    public final PeerId id() {
        return id;
    }

    public final boolean isVoter() {
        return voter;
    }

    // ---- log replication

    /** The last entry sent to the follower. */
    public final Zxid sent() {
        return sent;
    }

    /** Restarts replication after {@code position}. */
    protected final void startAt(Zxid position) {
        sent = position;
        window.clear();
    }

    /**
     * Records that an entry was sent to the follower.
     *
     * @param size the approximate size on the wire, in bytes
     */
    public final void sent(Zxid zxid, int size) {
        sent = zxid;
        window.sent(zxid, size);
    }

    /** Records that the follower has received all entries up to {@code position}. */
    public final void received(Zxid position) {
        window.arrived(position);
    }

    public final long inFlightBytes() {
        return window.bytes();
    }

    /** The last entry that the follower has acknowledged as durable. */
    public final Zxid acked() {
        return acked;
    }

    /** Records that all entries up to {@code last} are durable at the follower. */
    public final void acked(Zxid last) {
        acked = Zxid.max(acked, last);
        window.arrived(last);
    }

    /** The last position that the leader has reported to this follower as durable on the leader's disk. */
    final Zxid storedSent() {
        return storedSent;
    }

    final void storedSent(Zxid position) {
        storedSent = position;
    }

    // ---- liveness

    final void markAlive(long now) {
        heardAt = now;
    }

    /** The tick at which the follower's last message arrived. */
    public final long heardAt() {
        return heardAt;
    }

    /**
     * Records a ping response.
     *
     * @param round the ping round that the follower responded to
     * @param low whether its free disk space is below the minimum
     */
    final void answered(long round, boolean low) {
        answeredRound = Math.max(answeredRound, round);
        diskLow = low;
    }

    /** The newest ping round that the follower has confirmed. Rounds start at 1. */
    public final long answeredRound() {
        return answeredRound;
    }

    final boolean isDiskLow() {
        return diskLow;
    }

    // ---- promotion of a learner to voter

    /**
     * Schedules this learner's promotion to voter. The leader promotes the learner once a quorum has responded to the
     * given ping round.
     *
     * @param round the first ping round that starts after this learner has caught up
     */
    public final void promoteAfterRound(long round) {
        promotionRound = round;
    }

    /** Whether this learner should be promoted, now that a quorum has responded to {@code confirmedRound}. */
    final boolean isDueForPromotion(long confirmedRound) {
        return !voter && !admitSent && isServing() && promotionRound > 0 && confirmedRound >= promotionRound;
    }

    final void admitSent() {
        admitSent = true;
    }

    /**
     * Handles the follower's report that it is now a voter. Ignores the report unless this leader has promoted the
     * follower with an Admit message.
     */
    final void onPromotionConfirmed() {
        voter |= admitSent;
    }
}
