package io.fluxkeeper.link;

import java.time.Duration;

/**
 * The keep-alive parameters of a connection. They may come from a remote SETUP frame and are not validated here.
 *
 * @param interval idle time after which a KEEPALIVE is sent
 * @param lifetime idle time after which the connection is considered dead. A lifetime shorter than two intervals is
 *     raised to two intervals. The connection is checked once per interval, so detection can take up to one interval
 *     longer than the lifetime
 */
public record KeepAlive(Duration interval, Duration lifetime) {
    /**
     * The minimum lifetime, in keep-alive intervals. It gives the remote end at least one full interval to respond to a
     * KEEPALIVE.
     */
    private static final int SILENT_INTERVALS_MIN = 2;

    /** Returns the number of silent intervals after which the connection is considered dead. */
    long silentIntervalsMax() {
        long rounded = (lifetime.toNanos() + interval.toNanos() - 1) / interval.toNanos();
        return Math.max(SILENT_INTERVALS_MIN, rounded);
    }
}
