package io.fluxkeeper.samples.systems;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** Writes the numbers 0, 1, 2, … to a system, one at a time, until stopped. */
public final class NumberFeed implements AutoCloseable {
    private static final Duration PACE = Duration.ofMillis(5);
    /** How long a failed write is retried. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration TRY_AGAIN = Duration.ofMillis(500);

    private final Taker taker;
    private final Thread thread = new Thread(this::feed, "number-feed");
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private volatile boolean isStopping;
    private volatile int taken;

    private NumberFeed(Taker taker) {
        this.taker = taker;
    }

    /** Writes one number to the system. */
    @FunctionalInterface
    public interface Taker {
        /**
         * Writes the number, and returns once it is durable. The write must be idempotent, because it may be retried.
         *
         * @throws Exception if the number may not have been written
         */
        void take(int number) throws Exception;
    }

    /** Starts writing numbers on a background thread. */
    public static NumberFeed into(Taker taker) {
        NumberFeed feed = new NumberFeed(taker);
        feed.thread.setDaemon(true);
        feed.thread.start();
        return feed;
    }

    private void feed() {
        try {
            for (int number = 0; !isStopping; number++) {
                take(number);
                taken = number + 1;
                Thread.sleep(PACE.toMillis());
            }
        } catch (Exception failed) {
            failure.set(failed);
        }
    }

    private void take(int number) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                taker.take(number);
                return;
            } catch (InterruptedException interrupted) {
                throw interrupted;
            } catch (Exception refused) {
                if (System.nanoTime() - end > 0) {
                    throw refused;
                }
                Thread.sleep(TRY_AGAIN.toMillis());
            }
        }
    }

    /**
     * Returns how many numbers have been written. A result of n means that 0 to n - 1 are written.
     *
     * @throws IllegalStateException if a write did not succeed in time
     */
    public int taken() {
        Exception failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("writing number " + taken + " failed: " + failed.getMessage(), failed);
        }
        return taken;
    }

    /** Stops writing, and returns the count of numbers written. */
    public int stop() throws InterruptedException {
        isStopping = true;
        thread.join(TIMEOUT.toMillis());
        int count = taken();
        if (thread.isAlive()) {
            throw new IllegalStateException("writing number " + count + " timed out");
        }
        return count;
    }

    @Override
    public void close() {
        isStopping = true;
        thread.interrupt();
    }
}
