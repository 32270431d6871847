package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Require;

/**
 * Multi-Paxos's size limits.
 *
 * @param windowBytes the maximum number of unacknowledged bytes in flight to one follower; further values wait at the
 *     leader
 * @param messageBytesMax the maximum size of the values in one message, so that the message fits in a frame; a larger
 *     value is sent alone
 * @param diffBytesMax a follower that lags by more than this many bytes gets a snapshot, unless it has just installed
 *     one
 * @param historyEntriesKept the number of checkpointed entries that stay in memory for lagging peers
 * @param historyBytesKept the maximum size of those entries
 * @param historyBytesPinnedMax the log size at which a snapshot transfer is aborted
 * @param inFlightEntriesMax the number of undelivered slots at which proposals are rejected (FULL)
 * @param inFlightBytesMax the total size of undelivered slots at which proposals are rejected
 */
public record PaxosLimits(
        int windowBytes,
        int messageBytesMax,
        long diffBytesMax,
        int historyEntriesKept,
        long historyBytesKept,
        long historyBytesPinnedMax,
        int inFlightEntriesMax,
        long inFlightBytesMax) {
    public static final PaxosLimits DEFAULT =
            new PaxosLimits(4 << 20, 1 << 19, 120L << 20, 100_000, 32L << 20, 256L << 20, 50_000, 32L << 20);

    public PaxosLimits {
        Require.that(windowBytes >= 1, "windowBytes (%d) must be at least 1", windowBytes);
        Require.that(messageBytesMax >= 1, "messageBytesMax (%d) must be at least 1", messageBytesMax);
        Require.that(diffBytesMax >= 1, "diffBytesMax (%d) must be at least 1", diffBytesMax);
        Require.that(historyEntriesKept >= 0, "historyEntriesKept (%d) must not be negative", historyEntriesKept);
        Require.that(historyBytesKept >= 0, "historyBytesKept (%d) must not be negative", historyBytesKept);
        Require.that(
                historyBytesPinnedMax >= historyBytesKept,
                "historyBytesPinnedMax (%d) must be at least historyBytesKept (%d)",
                historyBytesPinnedMax,
                historyBytesKept);
        Require.that(inFlightEntriesMax >= 1, "inFlightEntriesMax (%d) must be at least 1", inFlightEntriesMax);
        Require.that(inFlightBytesMax >= 1, "inFlightBytesMax (%d) must be at least 1", inFlightBytesMax);
    }

    public PaxosLimits withHistory(int entriesKept, long bytesKept, long bytesPinnedMax) {
        return new PaxosLimits(
                windowBytes,
                messageBytesMax,
                diffBytesMax,
                entriesKept,
                bytesKept,
                bytesPinnedMax,
                inFlightEntriesMax,
                inFlightBytesMax);
    }
}
