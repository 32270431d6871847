package io.fluxkeeper.core.worker;

/** Units of the worker's monotonic clock, whose readings may wrap around. */
final class Nanos {
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1_000 * MILLISECOND;

    /** The wait of a task that has nothing to do. */
    static final long NEVER = Long.MAX_VALUE;

    private Nanos() {}

    static long earlier(long time, long other) {
        return time - other < 0 ? time : other;
    }
}
