package io.fluxkeeper.server.loop;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** The most recent durations of an operation. One thread adds, and any thread may read. */
public final class RecentTimes {
    /** The number of samples kept. */
    static final int MAX = 256;

    private final AtomicLongArray nanos = new AtomicLongArray(MAX);
    private final AtomicLong count = new AtomicLong();

    /**
     * Statistics of the recorded durations.
     *
     * @param times the number of samples
     * @param medianNanos 0 if there are no samples
     * @param longestNanos 0 if there are no samples
     */
    public record Summary(int times, long medianNanos, long longestNanos) {}

    void add(long tookNanos) {
        long number = count.getPlain();
        nanos.lazySet((int) (number % MAX), tookNanos);
        count.lazySet(number + 1);
    }

    public Summary summary() {
        int times = (int) Math.min(MAX, count.get());
        if (times == 0) {
            return new Summary(0, 0, 0);
        }
        long[] sorted = new long[times];
        Arrays.setAll(sorted, nanos::get);
        Arrays.sort(sorted);
        return new Summary(times, sorted[(times - 1) / 2], sorted[times - 1]);
    }
}
