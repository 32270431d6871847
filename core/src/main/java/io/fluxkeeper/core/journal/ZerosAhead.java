package io.fluxkeeper.core.journal;

/**
 * How far ahead of a journal's end zeros are written. An fsync of small records costs half as much where the file does not
 * grow. Of large ones it costs what their bytes cost, and with zeros ahead each of those would be written twice.
 */
final class ZerosAhead {
    /** From so many bytes a record on, zeros cost more than they save. */
    static final int LARGE_BYTES = 512;

    /** The usual size follows that of the last batch by this part of the difference. */
    private static final int SHARE = 8;

    private final int bytesMax;
    private long usualBytes;

    ZerosAhead(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** 0 while large records are written. */
    int bytes() {
        return usualBytes > LARGE_BYTES ? 0 : bytesMax;
    }

    /** A batch of so many bytes and records was written. */
    void written(long bytes, int records) {
        usualBytes += (bytes / Math.max(1, records) - usualBytes) / SHARE;
    }
}
