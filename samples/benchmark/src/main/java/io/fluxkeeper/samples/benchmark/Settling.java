package io.fluxkeeper.samples.benchmark;

import java.util.function.LongSupplier;

/**
 * The pause after a service's round. A checkpoint or a compaction can go on for seconds, and would otherwise lower the rate of the service
 * that is measured next.
 */
final class Settling {
    /** Servers that never come to rest delay the comparison by this much for each round. */
    static final long MILLIS_MAX = 6_000;

    /** The servers count as quiet below this share of one core, which leaves room for heartbeats and paced work. */
    private static final double QUIET_CORES = 0.33;

    @FunctionalInterface
    interface Sleeper {
        void sleep(long millis) throws InterruptedException;
    }

    private Settling() {}

    /**
     * Waits until the servers have been quiet for {@link Trial#SETTLE_MILLIS}.
     *
     * @param cpuMicros supplies the servers' CPU time; a constant if it is unknown
     */
    static void await(LongSupplier cpuMicros, Sleeper sleeper) throws InterruptedException {
        for (long waited = 0; waited < MILLIS_MAX; waited += Trial.SETTLE_MILLIS) {
            long before = cpuMicros.getAsLong();
            sleeper.sleep(Trial.SETTLE_MILLIS);
            if (cpuMicros.getAsLong() - before < QUIET_CORES * Trial.SETTLE_MILLIS * 1_000) {
                return;
            }
        }
    }
}
