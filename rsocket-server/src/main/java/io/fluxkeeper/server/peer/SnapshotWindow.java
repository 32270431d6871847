package io.fluxkeeper.server.peer;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides how many snapshot parts may be in flight. On a slow link the window must be small: heartbeats queue behind
 * the parts on the same connection, and a peer whose heartbeats are late is considered dead. On a fast link the window
 * must be large: the leader can read parts only between checkpoints, and it reads only as many as have been requested.
 * The window is therefore as many parts as the link can carry in a fraction of the heartbeat timeout.
 */
final class SnapshotWindow {
    static final int PARTS_MIN = 4;
    static final int PARTS_MAX = 64;
    static final int PARTS_FIRST = 16;

    /**
     * The target time for delivering all snapshot parts that are in flight. It is a fifth of the default heartbeat
     * timeout.
     */
    private static final long IN_FLIGHT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /**
     * The last few gaps between arrivals. Their median is used, because a checkpoint on the leader causes an occasional
     * long gap that says nothing about the link.
     */
    private final long[] gaps = new long[5];

    private long arrivals;
    private long lastNanos;

    /**
     * Records the arrival of a snapshot part (one frame).
     *
     * @param nanos the arrival time, from System.nanoTime
     */
    void arrived(long nanos) {
        if (arrivals > 0) {
            gaps[(int) (arrivals % gaps.length)] = nanos - lastNanos;
        }
        lastNanos = nanos;
        arrivals++;
    }

    /** The number of snapshot parts (frames) that may be in flight now. */
    int parts() {
        if (arrivals <= gaps.length) {
            return PARTS_FIRST;
        }
        long[] sorted = gaps.clone();
        Arrays.sort(sorted);
        long fitting = IN_FLIGHT_NANOS / Math.max(1, sorted[gaps.length / 2]);
        return (int) Math.max(PARTS_MIN, Math.min(PARTS_MAX, fitting));
    }
}
