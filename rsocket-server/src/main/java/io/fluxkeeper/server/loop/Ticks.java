package io.fluxkeeper.server.loop;

import java.util.function.LongSupplier;

/** Tracks when the next tick is due. Ticks missed during a pause are skipped. Not thread-safe. */
final class Ticks {
    private final long tickNanos;
    private final Runnable tick;
    private final LongSupplier nanoTime;
    /** When the next tick is due, on the {@code nanoTime} clock. */
    private long dueNanos;

    /**
     * Schedules the first tick for one tick time from now.
     *
     * @param nanoTime a monotonic clock, such as System.nanoTime
     */
    Ticks(long tickNanos, Runnable tick, LongSupplier nanoTime) {
        this.tickNanos = tickNanos;
        this.tick = tick;
        this.nanoTime = nanoTime;
        dueNanos = nanoTime.getAsLong() + tickNanos;
    }

    /**
     * Fires the tick if it is due.
     *
     * @return the nanoseconds until the next tick, at least 1
     */
    long tickWhenDue() {
        long now = nanoTime.getAsLong();
        if (now - dueNanos >= 0) {
            tick.run();
            dueNanos = Math.max(dueNanos + tickNanos, now + tickNanos / 2);
        }
        return Math.max(1, dueNanos - now);
    }
}
