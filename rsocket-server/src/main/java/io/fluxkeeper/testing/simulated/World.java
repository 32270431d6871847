package io.fluxkeeper.testing.simulated;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The state shared by all components of one simulation run.
 *
 * @param random the source of randomness for peers and clients
 */
record World(Timeline timeline, Network network, SplittableRandom random) {
    /** The default timeout of a scenario's waits, in virtual time. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    static World of(long seed) {
        Timeline timeline = new Timeline();
        SplittableRandom random = new SplittableRandom(seed);
        return new World(timeline, new Network(timeline, random.split()), random);
    }

    void runUntil(String awaited, BooleanSupplier condition) {
        runUntil(awaited, condition, DEFAULT_TIMEOUT);
    }

    void runUntil(String awaited, BooleanSupplier condition, Duration timeout) {
        if (!timeline.runUntil(condition, Timeline.nanosOf(timeout))) {
            throw new AssertionError(
                    "timed out waiting for " + awaited + ", after " + timeout.toMillis() + " ms of virtual time");
        }
    }
}
