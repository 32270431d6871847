package io.fluxkeeper.core.undo;

/** Describes one of the {@link OpenRecords}, so that sealing need not decode it. */
final class OpenRecord {
    final Moment replaced;
    final String path;
    final Tier tier;
    final int length;
    final int blobBytes;
    final long hash;

    /** The offset in the open row. */
    int from;

    /** Whether the record is about to leave the open row. */
    boolean removed;

    OpenRecord(Moment replaced, String path, Tier tier, int from, int length, int blobBytes, long hash) {
        this.replaced = replaced;
        this.path = path;
        this.tier = tier;
        this.from = from;
        this.length = length;
        this.blobBytes = blobBytes;
        this.hash = hash;
    }

    long weight() {
        return (long) length + blobBytes;
    }
}
