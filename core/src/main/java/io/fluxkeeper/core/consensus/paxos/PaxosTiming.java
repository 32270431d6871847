package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Require;
import io.fluxkeeper.core.consensus.lead.LeaderTiming;

/**
 * Multi-Paxos's intervals and timeouts, in ticks.
 *
 * @param pingTicks the interval between a leader's heartbeats
 * @param electionTicks the maximum random delay before a peer without a leader starts a pre-vote, and the minimum delay
 *     before it retries. A longer delay makes dueling proposers rarer; a shorter delay speeds up failover
 * @param syncTicks the heartbeat timeout, after which a follower leaves its leader and a leader steps down
 * @param initTicks how long phase 1, or a follower's catch-up, may go without progress
 * @param diskStallTicks a peer stops serving or leading if a journal batch is still not durable after this long
 * @param stateTransferTicksMax how long a snapshot transfer may go without progress
 * @param handOverTicksMax how long a leader transfer waits for a successor to catch up
 * @param syncTicksMin how long a follower waits for an overdue heartbeat while its leaders have been punctual
 */
public record PaxosTiming(
        int pingTicks,
        int electionTicks,
        int syncTicks,
        int initTicks,
        int diskStallTicks,
        int stateTransferTicksMax,
        int handOverTicksMax,
        int syncTicksMin) {
    /** The defaults, for ticks of 50 ms. */
    public static final PaxosTiming DEFAULT = new PaxosTiming(4, 4, 30, 60, 60, 12_000, 60, 15);

    public PaxosTiming {
        Require.that(pingTicks >= 1, "pingTicks (%d) must be at least 1", pingTicks);
        Require.that(electionTicks >= 1, "electionTicks (%d) must be at least 1", electionTicks);
        Require.that(
                syncTicks > 2 * pingTicks,
                "syncTicks (%d) must be more than twice pingTicks (%d)",
                syncTicks,
                pingTicks);
        Require.that(initTicks >= syncTicks, "initTicks (%d) must be at least syncTicks (%d)", initTicks, syncTicks);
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
    public PaxosTiming(
            int pingTicks,
            int electionTicks,
            int syncTicks,
            int initTicks,
            int diskStallTicks,
            int stateTransferTicksMax,
            int handOverTicksMax) {
        this(
                pingTicks,
                electionTicks,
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
