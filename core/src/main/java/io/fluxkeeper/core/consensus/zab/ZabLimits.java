package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Require;
import io.fluxkeeper.core.Zxid;

/**
 * Zab's size limits.
 *
 * @param windowBytes the unacknowledged bytes in flight to one follower; further entries wait in the log
 * @param messageBytesMax the maximum total size of the entries in one message, chosen to fit in a frame; a larger entry
 *     is sent alone
 * @param stageBytesMax the most bytes that a follower buffers during synchronization; above this limit, it closes the
 *     link. The limit must be the same on all peers, whatever their heap size. Otherwise the leader would resend the
 *     rejected data forever
 * @param historyEntriesKept the number of checkpointed entries that stay in memory for DIFF
 * @param historyBytesKept the maximum total size of the checkpointed entries that stay in memory
 * @param historyBytesPinnedMax the log size at which a snapshot transfer is aborted
 * @param inFlightEntriesMax the number of undelivered entries at which proposals are rejected (FULL)
 * @param inFlightBytesMax the total size of undelivered entries at which proposals are rejected
 * @param counterMax the highest counter of an epoch, at which the leader steps down
 */
public record ZabLimits(
        int windowBytes,
        int messageBytesMax,
        long stageBytesMax,
        int historyEntriesKept,
        long historyBytesKept,
        long historyBytesPinnedMax,
        int inFlightEntriesMax,
        long inFlightBytesMax,
        long counterMax) {
    public static final ZabLimits DEFAULT = new ZabLimits(
            4 << 20, 1 << 19, 128L << 20, 100_000, 32L << 20, 256L << 20, 50_000, 32L << 20, Zxid.COUNTER_MAX);

    public ZabLimits {
        Require.that(windowBytes >= 1, "windowBytes (%d) must be at least 1", windowBytes);
        Require.that(messageBytesMax >= 1, "messageBytesMax (%d) must be at least 1", messageBytesMax);
        Require.that(
                stageBytesMax > 2L * windowBytes,
                "stageBytesMax (%d) must be more than twice windowBytes (%d)",
                stageBytesMax,
                windowBytes);
        Require.that(historyEntriesKept >= 0, "historyEntriesKept (%d) must not be negative", historyEntriesKept);
        Require.that(historyBytesKept >= 0, "historyBytesKept (%d) must not be negative", historyBytesKept);
        Require.that(
                historyBytesPinnedMax >= historyBytesKept,
                "historyBytesPinnedMax (%d) must be at least historyBytesKept (%d)",
                historyBytesPinnedMax,
                historyBytesKept);
        Require.that(inFlightEntriesMax >= 1, "inFlightEntriesMax (%d) must be at least 1", inFlightEntriesMax);
        Require.that(inFlightBytesMax >= 1, "inFlightBytesMax (%d) must be at least 1", inFlightBytesMax);
        Require.that(
                counterMax >= 1 && counterMax <= Zxid.COUNTER_MAX,
                "counterMax (%d) must be between 1 and %d",
                counterMax,
                Zxid.COUNTER_MAX);
    }

    public ZabLimits withHistory(int entriesKept, long bytesKept, long bytesPinnedMax) {
        return new ZabLimits(
                windowBytes,
                messageBytesMax,
                stageBytesMax,
                entriesKept,
                bytesKept,
                bytesPinnedMax,
                inFlightEntriesMax,
                inFlightBytesMax,
                counterMax);
    }

    /**
     * The maximum size of a DIFF; a follower that lags by more gets a snapshot. Two limits apply. First, the follower's
     * staging area must fit the DIFF and the entries that follow NEWLEADER. Second, the follower holds the whole DIFF
     * on its heap until the DIFF is in the journal. A DIFF may therefore take at most half of
     * {@code historyBytesPinnedMax}, a limit that scales with the heap size.
     */
    long diffBytesMax() {
        return Math.min(stageBytesMax - 2L * windowBytes, historyBytesPinnedMax / 2);
    }
}
