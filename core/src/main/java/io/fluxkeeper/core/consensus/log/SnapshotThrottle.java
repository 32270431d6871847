package io.fluxkeeper.core.consensus.log;

/**
 * Throttles writes while a leader retains its log for snapshot transfers. The leader aborts a transfer when the
 * retained log exceeds its size limit; the transfer is then said to be <em>outrun</em>. If clients kept writing at the
 * same rate, every retry would fail in the same way, so the leader throttles writes during retries. Only a few retries
 * are throttled, so that a slow peer cannot slow the ensemble forever.
 */
final class SnapshotThrottle {
    /**
     * Sets the write rate during the first throttled snapshot transfer. Writes are slowed so that the retained log
     * takes at least this many ticks to grow from half of its size limit to the full limit. The duration doubles with
     * each retry.
     */
    static final int SLOW_TICKS = 200;

    /** The maximum number of consecutive snapshot transfers during which writes are throttled. */
    static final int SLOWED_MAX = 3;

    /**
     * The throttle forgets earlier snapshot transfers once none has been aborted or throttled for this many ticks (ten
     * minutes).
     */
    static final int FORGET_TICKS = 12_000;

    private final long bytesMax;

    /**
     * The number of recent snapshot transfers during which the retained log exceeded its size limit or writes were
     * throttled.
     */
    private int counted;

    /**
     * The tick at which an aborted or throttled snapshot transfer was last counted. Transfers that are aborted in the
     * same tick count as one.
     */
    private long countedAt;

    private long now;

    /**
     * The tick at which throttling started; -1 if writes are not throttled. Throttling can start once the retained log
     * exceeds half of its size limit.
     */
    private long slowSince = -1;

    private long slowTicks;
    private long slowFrom;

    /**
     * The size to which the retained log may grow in the current tick. Above this size, writes wait for the next tick.
     */
    private long allowedBytes = Long.MAX_VALUE;

    /** Creates a throttle for a retained log of at most {@code bytesMax} bytes. */
    SnapshotThrottle(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Sets how large the retained log may grow until the next tick.
     *
     * @param bytesKept the size of the log retained for transfers; 0 if there are none
     */
    void tick(long tick, long bytesKept) {
        now = tick;
        if (now - countedAt > FORGET_TICKS) {
            counted = 0;
        }
        if (slowSince < 0 && counted > 0 && counted <= SLOWED_MAX && bytesKept > bytesMax / 2) {
            slowSince = now;
            slowTicks = (long) SLOW_TICKS << counted - 1;
            slowFrom = bytesKept;
        }
        allowedBytes = slowSince < 0
                ? Long.MAX_VALUE
                : slowFrom + Math.max(0, bytesMax - slowFrom) * (now - slowSince) / slowTicks;
    }

    boolean allowsWrites(long bytesKept) {
        return bytesKept <= allowedBytes;
    }

    /** Whether the retained log exceeds its size limit, so that the snapshot transfers must be aborted. */
    boolean isOutrun(long bytesKept) {
        return bytesKept > bytesMax;
    }

    /** Records that a snapshot transfer has succeeded or failed. */
    void ended(long bytesKept) {
        if (isOutrun(bytesKept) || slowSince >= 0) {
            counted += countedAt == now ? 0 : 1;
            countedAt = now;
            slowSince = -1;
        }
    }
}
