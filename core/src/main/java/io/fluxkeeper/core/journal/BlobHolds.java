package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Protects blobs from compaction while readers need them, even if the current state no longer refers to them.
 * Thread-safe, and never blocks on disk I/O.
 */
public final class BlobHolds {
    /** The active holds, by id. Each value is a zxid: the hold protects blobs up to that zxid from compaction. */
    private final TreeMap<Long, Long> holds = new TreeMap<>();

    private long last;
    private Zxid historyBase = Zxid.ZERO;

    /**
     * Creates a hold, which keeps compaction from deleting blobs until {@link #release} is called. The hold covers
     * every blob that is currently referenced and was written at or before {@code zxid}.
     *
     * @return the hold's id
     */
    public synchronized long hold(long zxid) {
        holds.put(++last, zxid);
        return last;
    }

    public synchronized void release(long number) {
        holds.remove(number);
    }

    /**
     * Records that the in-memory log was trimmed up to this zxid. The log no longer needs the payloads of the trimmed
     * entries.
     */
    public synchronized void logTrimmed(Zxid upTo) {
        historyBase = upTo;
    }

    /**
     * Returns a predicate that tests whether a file is still needed by the in-memory log or by a reader that has called
     * {@link #hold}. The predicate ignores readers that start after this call. A later reader sees a newer state, so it
     * cannot need a blob that is already unreferenced now.
     */
    public synchronized Predicate<BlobFile> neededByCurrentReaders() {
        long present = last;
        long base = historyBase.value();
        return file -> hasEntriesAfter(file, base) || file.queryExtents(Extents::lowest) <= heldBy(present);
    }

    /** Whether the in-memory log may refer to a payload in the file. */
    synchronized boolean isNeededByLog(BlobFile file) {
        return hasEntriesAfter(file, historyBase.value());
    }

    private static boolean hasEntriesAfter(BlobFile file, long zxid) {
        return file.wasSegment && file.queryExtents(Extents::highest) > zxid;
    }

    private synchronized long heldBy(long lastNumber) {
        return holds.headMap(lastNumber, true).values().stream().reduce(-1L, Math::max);
    }
}
