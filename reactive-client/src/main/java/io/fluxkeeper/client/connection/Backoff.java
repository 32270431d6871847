package io.fluxkeeper.client.connection;

import java.time.Duration;
import java.util.Random;

/**
 * Exponential backoff. The delay doubles from the minimum to the maximum, and jitter shortens it by up to half, so that
 * the clients of a failed peer do not all retry at once. Confined to the client's event loop.
 */
public final class Backoff {
    private final long shortestNanos;
    private final long longestNanos;
    private final Random random;
    private long nextNanos;

    public Backoff(Duration shortest, Duration longest, Random random) {
        this.shortestNanos = shortest.toNanos();
        this.longestNanos = longest.toNanos();
        this.random = random;
        this.nextNanos = shortestNanos;
    }

    /** Returns the delay before the next retry, and doubles the base delay for the following call. */
    public Duration next() {
        Duration delay = current();
        lengthen();
        return delay;
    }

    /** Returns the base delay shortened by jitter, without doubling it. */
    public Duration current() {
        return Duration.ofNanos(nextNanos - (long) (random.nextDouble() * nextNanos / 2));
    }

    /** Returns the base delay, which has no jitter. */
    public Duration base() {
        return Duration.ofNanos(nextNanos);
    }

    /** Doubles the base delay, up to the maximum. */
    public void lengthen() {
        nextNanos = Math.min(longestNanos, nextNanos * 2);
    }

    /** Resets the delay to the minimum after a success. */
    public void reset() {
        nextNanos = shortestNanos;
    }
}
