package io.fluxkeeper.server.config;

import java.time.Duration;

/**
 * The failure detection timeouts. They must be the same on all peers.
 *
 * @param tickTime the length of a tick, which is the unit of the other fields; 10 ms to 10 s
 * @param pingTicks the interval between the leader's heartbeats
 * @param syncTicks how long a follower waits for a silent leader, and how long a leader without a quorum waits before
 *     it steps down. Must exceed twice pingTicks. A longer timeout tolerates longer pauses, and a shorter timeout
 *     replaces a hung leader sooner. A process that exits is detected without this timeout.
 * @param initTicks how long election, discovery and synchronisation may take before they restart; at least syncTicks
 * @param diskStallTicks how long the disk may stall before a peer stops serving or leading; must exceed pingTicks
 * @param adaptive whether a follower waits only half of syncTicks while its leaders have been punctual
 */
public record EnsembleTiming(
        Duration tickTime, int pingTicks, int syncTicks, int initTicks, int diskStallTicks, boolean adaptive) {
    public static final EnsembleTiming DEFAULT = new EnsembleTiming(Duration.ofMillis(50), 4, 30, 60, 60, true);

    public EnsembleTiming {
        require(
                tickTime.toMillis() >= 10 && tickTime.toMillis() <= 10_000,
                "timing.tickTime: %s is not allowed; use 10ms to 10s",
                ConfigValues.text(tickTime));
        require(pingTicks >= 1, "timing.pingTicks: %d is not allowed; use 1 or more", pingTicks);
        require(
                syncTicks > 2 * pingTicks,
                "timing.syncTicks (%d) must exceed twice timing.pingTicks (%d)",
                syncTicks,
                pingTicks);
        require(
                initTicks >= syncTicks,
                "timing.initTicks (%d) must not be less than timing.syncTicks (%d)",
                initTicks,
                syncTicks);
        require(initTicks > 4, "timing.initTicks: %d is not allowed; use 5 or more", initTicks);
        require(
                diskStallTicks > pingTicks,
                "timing.diskStallTicks (%d) must exceed timing.pingTicks (%d)",
                diskStallTicks,
                pingTicks);
    }

    /** Creates a timing with a fixed timeout. */
    public EnsembleTiming(Duration tickTime, int pingTicks, int syncTicks, int initTicks, int diskStallTicks) {
        this(tickTime, pingTicks, syncTicks, initTicks, diskStallTicks, false);
    }

    /** The shortest time that a follower waits for a silent leader. */
    public int syncTicksMin() {
        return adaptive ? Math.max(syncTicks / 2, 2 * pingTicks + 1) : syncTicks;
    }

    /** Converts a duration to ticks, rounding up; the result is at least 1. */
    public int ticksOf(Duration duration) {
        long ticks = (duration.toNanos() + tickTime.toNanos() - 1) / tickTime.toNanos();
        return (int) Math.max(1, Math.min(ticks, Integer.MAX_VALUE));
    }

    private static void require(boolean allowed, String message, Object... arguments) {
        if (!allowed) {
            throw new ConfigException(message.formatted(arguments));
        }
    }
}
