package io.fluxkeeper.core.consensus.zab;

/**
 * Delays a peer that was elected, but had to step down before it served. Without the delay, the same votes would elect it
 * again at once, before the peer that it yielded to is heard, and each attempt would cost an epoch and an fsync.
 */
final class ElectionBackoff {
    private final int ticksMax;

    /** The last delay; 0 if no leadership has failed since this peer last served. */
    private int ticks;

    private long until;

    ElectionBackoff(int ticksMax) {
        this.ticksMax = Math.max(1, ticksMax);
    }

    /** Starts a delay of one tick, or of twice the last one. */
    void onFailure(long now) {
        ticks = Math.min(ticksMax, Math.max(1, 2 * ticks));
        until = now + ticks;
    }

    void onServing() {
        ticks = 0;
    }

    /** @param catchingUp whether this peer is copying a newer log, which it would have to yield to again */
    boolean allowsLeading(long now, boolean catchingUp) {
        return ticks == 0 || now >= until && !catchingUp;
    }
}
