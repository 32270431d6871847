package io.fluxkeeper.client.recipe.support;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import reactor.core.Disposable;
import reactor.util.retry.Retry;
import reactor.util.retry.RetryBackoffSpec;

/** All that recipes leave to chance, so that a simulation can replay it from a seed. */
public final class Chance {
    private static final ThreadLocal<RandomGenerator> SEEDED = new ThreadLocal<>();

    private Chance() {}

    /** For a simulation: until the result is disposed of, recipes on this thread draw from that. */
    public static Disposable use(RandomGenerator seeded) {
        SEEDED.set(seeded);
        return SEEDED::remove;
    }

    /** For this thread only. */
    public static RandomGenerator current() {
        RandomGenerator seeded = SEEDED.get();
        return seeded == null ? ThreadLocalRandom.current() : seeded;
    }

    /** As {@link Retry#backoff}. Reactor's jitter has no seed, so a simulation varies the first pause instead. */
    public static RetryBackoffSpec backoff(long retriesMax, Duration pauseMin) {
        RandomGenerator seeded = SEEDED.get();
        if (seeded == null) {
            return Retry.backoff(retriesMax, pauseMin);
        }
        Duration first = pauseMin.plusNanos(seeded.nextLong(pauseMin.toNanos()));
        return Retry.backoff(retriesMax, first).jitter(0);
    }
}
