package io.fluxkeeper.core.consensus.lead;

/**
 * A leader's intervals and timeouts, in ticks.
 *
 * @param pingTicks the interval between ping rounds
 * @param syncTicks a follower that sends nothing for this long is dropped
 * @param diskStallTicks the leader steps down if a journal batch is still not durable after this long
 * @param handOverTicksMax how long a leader transfer waits for a successor to catch up
 */
public record LeaderTiming(int pingTicks, int syncTicks, int diskStallTicks, int handOverTicksMax) {}
