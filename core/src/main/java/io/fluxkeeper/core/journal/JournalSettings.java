package io.fluxkeeper.core.journal;

/**
 * The journal's file and buffer sizes.
 *
 * @param segmentBytes the maximum size of a segment, unless a single batch is larger. Larger segments need more heap,
 *     because only whole segments are trimmed and startup loads all untrimmed segments. On the heap, a small entry
 *     takes three times its size on disk
 * @param aheadBytes how much space is preallocated with zeros at a time while records are small. An fsync into
 *     preallocated space costs half as much as one that grows the file
 * @param pieceBytes the write buffer's size; larger batches are written in chunks
 */
public record JournalSettings(long segmentBytes, int aheadBytes, int pieceBytes) {
    public static final JournalSettings DEFAULT = new JournalSettings(16L << 20, 4 << 20, 1 << 20);

    public JournalSettings {
        if (segmentBytes < 1024 || aheadBytes < 1024) {
            throw new IllegalArgumentException(
                    "segmentBytes (" + segmentBytes + ") and aheadBytes (" + aheadBytes + ") must be at least 1024");
        }
        if (pieceBytes < 1) {
            throw new IllegalArgumentException("pieceBytes (" + pieceBytes + ") must be at least 1");
        }
    }
}
