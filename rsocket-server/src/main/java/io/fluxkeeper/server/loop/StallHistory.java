package io.fluxkeeper.server.loop;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Records recent stalls, so that a slow request can be explained afterwards without timing every step of every request.
 * One thread adds and any thread reads; a reader may miss an entry that is being replaced. Times come from
 * {@link System#nanoTime}.
 */
public final class StallHistory {
    /** The number of stalls kept. Each stall lasts at least 10 ms, so the history covers at least ten seconds. */
    private static final int CAPACITY = 1_024;

    private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    /** A ring buffer of (start, end) pairs. */
    private final AtomicLongArray times = new AtomicLongArray(2 * CAPACITY);

    /** The next index to write in the ring buffer. Used only by the thread that adds stalls. */
    private int next;

    /** Records the interval if it is long enough to count as a stall. */
    void add(long from, long until) {
        if (until - from >= NANOS_MIN) {
            times.lazySet(next, from);
            times.lazySet(next + 1, until);
            next = (next + 2) % times.length();
        }
    }

    /** Returns how many nanoseconds of the given interval were spent in stalls. */
    public long within(long from, long until) {
        long sum = 0;
        for (int i = 0; i < times.length(); i += 2) {
            long begin = Math.max(times.get(i) - from, 0);
            long end = Math.min(times.get(i + 1) - from, until - from);
            sum += Math.max(0, end - begin);
        }
        return Math.min(sum, until - from);
    }
}
