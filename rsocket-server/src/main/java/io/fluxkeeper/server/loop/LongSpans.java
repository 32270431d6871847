package io.fluxkeeper.server.loop;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * When something took long lately: so it can be said afterwards what a request waited for, and requests need not be timed at
 * each step. One thread adds, any thread asks; an entry that is just being replaced may be missed. Times are those of {@link
 * System#nanoTime}.
 */
public final class LongSpans {
    /** At least ten seconds of them. */
    private static final int KEPT = 1_024;

    private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    /** From, until, from, until. */
    private final AtomicLongArray times = new AtomicLongArray(2 * KEPT);

    /** Used by the thread that adds. */
    private int next;

    /** Something took from then until then. */
    void add(long from, long until) {
        if (until - from >= NANOS_MIN) {
            times.lazySet(next, from);
            times.lazySet(next + 1, until);
            next = (next + 2) % times.length();
        }
    }

    /** How many nanoseconds of that time it took. */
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
