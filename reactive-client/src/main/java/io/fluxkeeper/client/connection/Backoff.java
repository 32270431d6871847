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
        long whole = nextNanos;
        nextNanos = Math.min(longestNanos, whole * 2);
        return Duration.ofNanos(whole - (long) (random.nextDouble() * whole / 2));
    }

    /** Resets the delay to the minimum after a success. */
    public void reset() {
        nextNanos = shortestNanos;
    }
}
