package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Require;
import io.fluxkeeper.core.consensus.lead.LeaderTiming;

/**
 * Zab's intervals and timeouts, in ticks.
 *
 * @param pingTicks the interval between a leader's pings
 * @param resendTicks the interval for resending an unanswered vote or FollowerInfo
 * @param finalizeTicks how long to wait for a better vote when a quorum agrees but a reachable voter does not;
 *     ZooKeeper's finalizeWait
 * @param syncTicks the heartbeat timeout, after which a follower leaves its leader and a leader steps down; ZooKeeper's
 *     syncLimit. A longer timeout tolerates pauses; a shorter timeout speeds up failover
 * @param initTicks how long an election, discovery or synchronization may go without progress; ZooKeeper's initLimit
 * @param diskStallTicks a peer stops serving or leading if a journal batch is still not durable after this long
 * @param stateTransferTicksMax how long a snapshot transfer may go without progress
 * @param handOverTicksMax how long a leader transfer waits for a successor to catch up
 * @param syncTicksMin how long a follower waits for an overdue heartbeat while its leaders have been punctual
 */
public record ZabTiming(
        int pingTicks,
        int resendTicks,
        int finalizeTicks,
        int syncTicks,
        int initTicks,
        int diskStallTicks,
        int stateTransferTicksMax,
        int handOverTicksMax,
        int syncTicksMin) {
    /** The defaults, for ticks of 50 ms. */
    public static final ZabTiming DEFAULT = new ZabTiming(4, 4, 4, 30, 60, 60, 12_000, 60, 15);

    public ZabTiming {
        Require.that(pingTicks >= 1, "pingTicks (%d) must be at least 1", pingTicks);
        Require.that(resendTicks >= 1, "resendTicks (%d) must be at least 1", resendTicks);
        Require.that(finalizeTicks >= 1, "finalizeTicks (%d) must be at least 1", finalizeTicks);
        Require.that(
                syncTicks > 2 * pingTicks,
                "syncTicks (%d) must be more than twice pingTicks (%d)",
                syncTicks,
                pingTicks);
        Require.that(initTicks >= syncTicks, "initTicks (%d) must be at least syncTicks (%d)", initTicks, syncTicks);
        Require.that(initTicks > resendTicks, "initTicks (%d) must exceed resendTicks (%d)", initTicks, resendTicks);
        Require.that(
                initTicks > finalizeTicks, "initTicks (%d) must exceed finalizeTicks (%d)", initTicks, finalizeTicks);
        Require.that(diskStallTicks >= 1, "diskStallTicks (%d) must be at least 1", diskStallTicks);
        Require.that(
                stateTransferTicksMax >= initTicks,
                "stateTransferTicksMax (%d) must be at least initTicks (%d)",
                stateTransferTicksMax,
                initTicks);
        Require.that(handOverTicksMax >= 1, "handOverTicksMax (%d) must be at least 1", handOverTicksMax);
        Require.that(
                syncTicksMin > 2 * pingTicks && syncTicksMin <= syncTicks,
                "syncTicksMin (%d) must be more than twice pingTicks, and at most syncTicks",
                syncTicksMin);
    }

    /** Creates a timing whose heartbeat timeout is fixed. */
    public ZabTiming(
            int pingTicks,
            int resendTicks,
            int finalizeTicks,
            int syncTicks,
            int initTicks,
            int diskStallTicks,
            int stateTransferTicksMax,
            int handOverTicksMax) {
        this(
                pingTicks,
                resendTicks,
                finalizeTicks,
                syncTicks,
                initTicks,
                diskStallTicks,
                stateTransferTicksMax,
                handOverTicksMax,
                syncTicks);
    }

    LeaderTiming ofLeader() {
        return new LeaderTiming(pingTicks, syncTicks, diskStallTicks, handOverTicksMax);
    }

    /** How long a follower backs off before it retries a failed synchronization: one second by default. */
    int backoffTicks() {
        return 5 * pingTicks;
    }
}
