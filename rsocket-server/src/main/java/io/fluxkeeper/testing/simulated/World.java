package io.fluxkeeper.testing.simulated;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** What all parts of one run share. @param random for peers and clients */
record World(Timeline timeline, Network network, SplittableRandom random) {
    /** No wait of a scenario is longer, in virtual time, unless it says so. */
    static final Duration PATIENCE = Duration.ofMinutes(10);

    static World of(long seed) {
        Timeline timeline = new Timeline();
        SplittableRandom random = new SplittableRandom(seed);
        return new World(timeline, new Network(timeline, random.split()), random);
    }

    void runUntil(String awaited, BooleanSupplier condition) {
        runUntil(awaited, condition, PATIENCE);
    }

    void runUntil(String awaited, BooleanSupplier condition, Duration patience) {
        if (!timeline.runUntil(condition, Timeline.nanosOf(patience))) {
            throw new AssertionError(
                    "waited in vain for " + awaited + ", for " + patience.toMillis() + " ms of virtual time");
        }
    }
}
