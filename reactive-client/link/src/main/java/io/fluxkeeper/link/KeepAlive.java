package io.fluxkeeper.link;

import java.time.Duration;

/**
 * The keep-alive parameters of a connection. They may come from a remote SETUP frame and are not validated here.
 *
 * @param interval idle time after which a KEEPALIVE is sent
 * @param lifetime idle time after which the connection is considered dead; treated as at least two intervals. Detection
 *     can take up to one more interval
 */
public record KeepAlive(Duration interval, Duration lifetime) {
    /** Gives the remote end at least one full interval to respond to a KEEPALIVE. */
    private static final int SILENT_INTERVALS_MIN = 2;

    /** The lifetime in intervals, rounded up. */
    long silentIntervalsMax() {
        long rounded = (lifetime.toNanos() + interval.toNanos() - 1) / interval.toNanos();
        return Math.max(SILENT_INTERVALS_MIN, rounded);
    }
}
