package io.fluxkeeper.client.support;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import reactor.core.Disposable;
import reactor.util.retry.Retry;
import reactor.util.retry.RetryBackoffSpec;

/** The source of all randomness in recipes and retries, so that a simulation can replay them from a seed. */
public final class RandomSource {
    private static final ThreadLocal<RandomGenerator> SEEDED = new ThreadLocal<>();

    private RandomSource() {}

    /**
     * Makes recipes on this thread use the seeded generator until the result is disposed. Only simulations use this
     * method.
     */
    public static Disposable use(RandomGenerator seeded) {
        SEEDED.set(seeded);
        return SEEDED::remove;
    }

    /** Returns the current thread's generator, which must not be shared with other threads. */
    public static RandomGenerator current() {
        RandomGenerator seeded = SEEDED.get();
        return seeded == null ? ThreadLocalRandom.current() : seeded;
    }

    /**
     * Like {@link Retry#backoff}. Reactor's jitter cannot be seeded, so in a simulation this method disables the jitter
     * and draws the first delay from the seeded generator instead.
     */
    public static RetryBackoffSpec backoff(long retriesMax, Duration pauseMin) {
        RandomGenerator seeded = SEEDED.get();
        if (seeded == null) {
            return Retry.backoff(retriesMax, pauseMin);
        }
        Duration first = pauseMin.plusNanos(seeded.nextLong(pauseMin.toNanos()));
        return Retry.backoff(retriesMax, first).jitter(0);
    }
}
