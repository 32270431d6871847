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

    private final int bytesMax;
    private long averageRecordBytes;

    Preallocation(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the number of bytes to preallocate; 0 while the average record is larger than {@link #LARGE_BYTES}. */
    int bytes() {
        return averageRecordBytes > LARGE_BYTES ? 0 : bytesMax;
    }

    /** Updates the average record size after a batch was written. */
    void written(long bytes, int records) {
        averageRecordBytes += (bytes / Math.max(1, records) - averageRecordBytes) / SMOOTHING;
    }
}
