package io.fluxkeeper.core.consensus.health;

import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this peer persists much more slowly than the others. The detector samples one entry at a time, and
 * measures how long this peer and a quorum each take to persist that entry. It compares the two times, both counted in
 * this peer's ticks; the quorum's time includes the network. A busy peer or slow disks on all peers increase both
 * times, and so cause no false alarm.
 */
public final class SlowDiskDetector {
    /** A sampled entry counts as slow only if this peer's time is at least this multiple of the quorum's time. */
    private static final int SLOWDOWN_MIN = 4;

    /**
     * Sets the latency below which the disk never counts as slow: {@code diskStallTicks} divided by this number, or 250
     * ms by default.
     */
    private static final int TIMEOUT_DIVISOR = 12;

    /**
     * The disk counts as slow once the total duration of consecutive slow samples exceeds this multiple of {@code
     * diskStallTicks} (6 s by default). The finding expires after as long a time without writes.
     */
    private static final int SLOW_TIMEOUTS = 2;

    private final int diskStallTicks;
    private @Nullable Zxid lastAtPreviousTick;
    private @Nullable Zxid sample;
    private long ownTicks;
    private long quorumTicks;
    private long slowTicks;
    private long idleTicks;

    public SlowDiskDetector(int diskStallTicks) {
        this.diskStallTicks = diskStallTicks;
    }

    /**
     * Measures how long the sampled log entry takes to become durable, or picks a new entry to sample. Called on every
     * tick.
     *
     * @param last the end of this peer's log
     * @param durable the last entry on this peer's disk
     * @param acked the zxid that a quorum of other peers is known to have persisted; negative if there is no such quorum
     */
    public void tick(Zxid last, Zxid durable, long acked) {
        // Sample only an entry added since the last tick. The quorum has had a head start on older entries, and would
        // look faster than it is.
        if (sample == null && lastAtPreviousTick != null && last.isAfter(lastAtPreviousTick)) {
            sample = last;
            ownTicks = 1;
            quorumTicks = 1;
            idleTicks = 0;
        }
        lastAtPreviousTick = last;
        Zxid timed = sample;
        if (timed == null) {
            slowTicks = ++idleTicks > period() ? 0 : slowTicks;
        } else if (timed.isAfter(durable)) {
            ownTicks++;
            quorumTicks += acked < timed.value() ? 1 : 0;
        } else {
            boolean slow = ownTicks >= Math.max(diskStallTicks / TIMEOUT_DIVISOR, SLOWDOWN_MIN * quorumTicks);
            slowTicks = slow ? slowTicks + ownTicks : 0;
            sample = null;
        }
    }

    /** Discards all measurements. */
    void reset() {
        lastAtPreviousTick = null;
        sample = null;
        slowTicks = 0;
    }

    public boolean isSlow() {
        return slowTicks > period();
    }

    private long period() {
        return (long) SLOW_TIMEOUTS * diskStallTicks;
    }
}
