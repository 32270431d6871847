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
    /** The longest and second-longest gap between acknowledgements after the kill, in nanoseconds. */
    private long longestAfter;

    private long nextToIt;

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
            nextToIt = longestAfter;
            longestAfter = pause;
        } else {
            nextToIt = Math.max(nextToIt, pause);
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

    /** The longest gap since the kill. The first gap is measured from the kill itself. */
    synchronized Duration afterKill() {
        return Duration.ofNanos(longestAfter);
    }

    /** The longest gap apart from {@link #afterKill}. */
    synchronized Duration otherwise() {
        return Duration.ofNanos(Math.max(longestBefore, nextToIt));
    }
}
