package io.fluxkeeper.core.journal;

/**
 * Decides how much of a segment to preallocate with zeros. For small records, an fsync costs half as much if the file
 * does not grow. For large records the cost depends on the bytes written, which preallocation would double.
 */
final class Preallocation {
    /** Above this average record size, preallocation costs more than it saves. */
    static final int LARGE_BYTES = 512;

    /** The smoothing factor for the moving average of record sizes: each new batch has a weight of 1/SMOOTHING. */
    private static final int SMOOTHING = 8;

    /** Below this average batch size the load is light, and latency counts for more than the total cost of zeroing. */
    private static final int LIGHT_BATCH_BYTES = 1 << 10;

    /** All peers run out of zeros at about the same transaction, so no quorum hides a long step. */
    private static final int LIGHT_BYTES_MAX = 1 << 20;

    private static final int PAGE_BYTES = 4 << 10;

    private final int bytesMax;
    private long averageBatchBytes;
    private long averageRecordBytes;

    Preallocation(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the number of bytes to preallocate; 0 while the average record is larger than {@link #LARGE_BYTES}. */
    int bytes() {
        int step = isLight() ? Math.min(bytesMax, LIGHT_BYTES_MAX) : bytesMax;
        return averageRecordBytes > LARGE_BYTES ? 0 : step;
    }

    /** The size of one write of zeros. After large writes, Linux caches the file in large units, and each fsync processes a whole unit. */
    int writeBytes(int most) {
        return isLight() ? PAGE_BYTES : most;
    }

    private boolean isLight() {
        return averageBatchBytes < LIGHT_BATCH_BYTES;
    }

    /** Updates the averages after a batch was written. */
    void written(long bytes, int records) {
        averageBatchBytes += (bytes - averageBatchBytes) / SMOOTHING;
        averageRecordBytes += (bytes / Math.max(1, records) - averageRecordBytes) / SMOOTHING;
    }
}
