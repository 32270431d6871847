package io.fluxkeeper.core.consensus.health;

import org.jspecify.annotations.Nullable;

/** Detects when this peer's journal or state store stops making progress, and when it recovers. */
final class DiskStall {

    /**
     * The state store's stall timeout, as a multiple of the journal's. The store gets longer because it normally lags
     * for seconds under full load.
     */
    private static final int STORE_TIMEOUTS = 3;

    private static final String ADVICE = " for longer than timing.diskStallTicks allows. Check the disk; this peer"
            + " serves again when the disk responds";
    private static final String JOURNAL = "Disk stalled: a journal write has been pending" + ADVICE;
    private static final String STORE = "Disk stalled: the state store has lagged behind the log" + ADVICE;

    private final int timeoutTicks;
    private boolean storeBehind;
    private long storeBehindTicks;
    private long healthyTicks;
    private @Nullable String reason;

    DiskStall(int timeoutTicks) {
        this.timeoutTicks = timeoutTicks;
    }

    void storeBehind(boolean behind) {
        storeBehind = behind;
        storeBehindTicks = behind ? storeBehindTicks : 0;
    }

    /**
     * Updates the stall state; called on every tick.
     *
     * @param pendingTicks the age of the oldest journal batch that is not durable
     */
    void tick(long pendingTicks) {
        storeBehindTicks += storeBehind ? 1 : 0;
        long waited = Math.max(pendingTicks, storeBehindTicks);
        if (reason == null) {
            // While the store is behind, the replica does not report durable journal batches, so the journal looks
            // stalled too. In that case, report the store as the cause and use the store's longer timeout.
            if (waited > (storeBehind ? (long) STORE_TIMEOUTS * timeoutTicks : timeoutTicks)) {
                reason = storeBehind ? STORE : JOURNAL;
                healthyTicks = 0;
            }
            return;
        }
        // Clear the stall only after a healthy period. That lets the peer catch up, and keeps a barely working disk
        // from flapping.
        healthyTicks = waited <= timeoutTicks / 2 ? healthyTicks + 1 : 0;
        if (healthyTicks > timeoutTicks / 4) {
            reason = null;
        }
    }

    /** A message for the operator; null while the disk works. */
    @Nullable String reason() {
        return reason;
    }
}
