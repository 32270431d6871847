package io.fluxkeeper.link;

import java.time.Duration;

/**
 * How each end of a connection notices that the other one is gone, as stated in a SETUP and so unchecked.
 *
 * @param interval silence after which the other end is asked for a sign of life
 * @param lifetime silence after which, if two such questions have gone unanswered, it counts as dead; this is noticed
 *     within an interval
 */
public record KeepAlive(Duration interval, Duration lifetime) {
    /** The time in which a question must be answered. */
    private static final int SILENT_INTERVALS_MIN = 2;

    /** Whole intervals of silence. */
    long silentIntervalsMax() {
        long rounded = (lifetime.toNanos() + interval.toNanos() - 1) / interval.toNanos();
        return Math.max(SILENT_INTERVALS_MIN, rounded);
    }
}
