package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a leader persists much more slowly than its followers. The detector samples one entry at a time, and
 * measures how long the leader and a quorum of followers each take to persist that entry. It compares the two times,
 * both counted in the leader's ticks; the followers' time includes the network. A busy leader or slow disks on all
 * peers increase both times, and so cause no false alarm.
 */
final class SlowDiskDetector {

    /**
     * A sampled log entry counts as slow only if the leader's time to persist it is at least this multiple of the
     * followers' time.
     */
    private static final int SLOWDOWN_MIN = 4;

    /**
     * Sets the latency below which the leader's disk never counts as slow: {@code diskStallTicks} divided by this
     * number, or 250 ms by default.
     */
    private static final int TIMEOUT_DIVISOR = 12;

    /**
     * The disk counts as slow once the total duration of consecutive slow samples exceeds this multiple of {@code
     * diskStallTicks} (6 s by default).
     */
    private static final int SLOW_TIMEOUTS = 2;

    private final int diskStallTicks;
    private @Nullable Zxid lastAtPreviousTick;
    private @Nullable Zxid sample;
    private long leaderTicks;
    private long followerTicks;
    private long slowTicks;

    SlowDiskDetector(int diskStallTicks) {
        this.diskStallTicks = diskStallTicks;
    }

    /**
     * Measures how long the sampled log entry takes to become durable, or picks a new entry to sample. Called on every
     * tick.
     *
     * @param last the end of the leader's log
     * @param durable the last entry on the leader's disk
     * @param acked the zxid that a quorum has acknowledged without the leader; negative if there is no such quorum
     */
    void tick(Zxid last, Zxid durable, long acked) {
        // Sample only an entry added since the last tick. The followers have had a head start on older entries, and
        // would look faster than they are.
        if (sample == null && lastAtPreviousTick != null && last.isAfter(lastAtPreviousTick)) {
            sample = last;
            leaderTicks = 1;
            followerTicks = 1;
        }
        lastAtPreviousTick = last;
        Zxid timed = sample;
        if (timed == null) {
            return;
        }
        if (timed.isAfter(durable)) {
            leaderTicks++;
            followerTicks += acked < timed.value() ? 1 : 0;
        } else {
            boolean slow = leaderTicks >= Math.max(diskStallTicks / TIMEOUT_DIVISOR, SLOWDOWN_MIN * followerTicks);
            slowTicks = slow ? slowTicks + leaderTicks : 0;
            sample = null;
        }
    }

    boolean isSlow() {
        return slowTicks > (long) SLOW_TIMEOUTS * diskStallTicks;
    }
}
