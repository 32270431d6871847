package io.fluxkeeper.samples.quickstart;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures the gaps between acknowledgements. Updates are sequential, so calls never overlap. The methods are
 * synchronized only for visibility, because the calls come from different threads.
 */
final class Pauses {
    private final LongSupplier nanoTime;
    private long last;
    private int count;
    private boolean isKilled;
    private long longestBefore;
    /** The longest gap between acknowledgements after the leader was killed, in nanoseconds. */
    private long longestAfter;

    /** The second-longest gap between acknowledgements after the leader was killed, in nanoseconds. */
    private long secondLongestAfter;

    Pauses() {
        this(System::nanoTime);
    }

    Pauses(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.last = nanoTime.getAsLong();
    }

    synchronized void acknowledged() {
        long now = nanoTime.getAsLong();
        long pause = now - last;
        last = now;
        count++;
        if (!isKilled) {
            longestBefore = count == 1 ? 0 : Math.max(longestBefore, pause);
        } else if (pause > longestAfter) {
            secondLongestAfter = longestAfter;
            longestAfter = pause;
        } else {
            secondLongestAfter = Math.max(secondLongestAfter, pause);
        }
    }

    /** Records that the leader is being killed now. */
    synchronized void killed() {
        isKilled = true;
        last = nanoTime.getAsLong();
    }

    synchronized int count() {
        return count;
    }

    /**
     * Returns the longest gap between acknowledgements since the leader was killed. The first gap starts at the kill.
     */
    synchronized Duration afterKill() {
        return Duration.ofNanos(longestAfter);
    }

    /** Returns the longest gap of the whole run, excluding the one that {@link #afterKill} returns. */
    synchronized Duration otherwise() {
        return Duration.ofNanos(Math.max(longestBefore, secondLongestAfter));
    }
}
