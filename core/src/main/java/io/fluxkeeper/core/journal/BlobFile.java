package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A file that contains blobs: a journal segment, a trimmed segment, or a dedicated blob file. Thread-safe. */
public final class BlobFile {
    private final FileSystemPort files;

    /**
     * The index of the durable blobs. It has its own lock, so that the journal can add blobs without waiting for a
     * reader's disk I/O.
     */
    private final Extents extents = new Extents();

    /**
     * Whether the file has been a journal segment at any time since startup. If so, the file may hold the only copy of
     * a payload, because the in-memory log keeps only references to large payloads.
     */
    final boolean wasSegment;

    /** The file's current name. Writes are guarded by {@code this}. */
    private volatile String name;

    /** The file handle for reads; null while the file is closed. Guarded by {@code this}. */
    private FileSystemPort.@Nullable OpenFile open;

    /** Whether this peer has deleted the file. Guarded by {@code this}. */
    private boolean deleted;

    private volatile long bytes;

    /** For a segment, the end offset of its last durable batch. */
    private volatile long batchesEnd;

    /** Whether the file was deleted externally. It stays registered, so that its blobs are detected as missing. */
    private volatile boolean vanished;

    private volatile boolean hasDamagedBatch;

    /** Whether the file may hold purged data. */
    volatile boolean predatesPurge;

    BlobFile(FileSystemPort files, String name) {
        this.files = files;
        this.name = name;
        this.wasSegment = Segment.isName(name);
    }

    public String name() {
        return name;
    }

    long batchesEnd() {
        return batchesEnd;
    }

    void batchesEndAt(long position) {
        batchesEnd = position;
    }

    /**
     * Whether this file is a journal segment with a damaged batch, or has been deleted externally. The next startup
     * could not fully read such a segment.
     */
    public boolean isDamagedSegment() {
        return vanished || hasDamagedBatch;
    }

    void foundDamagedBatch() {
        hasDamagedBatch = true;
    }

    /** Whether the file has been deleted, by the peer or externally. */
    synchronized boolean isGone() {
        return deleted || vanished;
    }

    /**
     * Checks whether another process has deleted the file. Returns true only on the call that first detects the
     * deletion. The method is synchronized, so that it does not mistake the peer's own rename or deletion for an
     * external one.
     */
    synchronized boolean hasJustVanished() throws IOException {
        if (isGone() || files.list().contains(name)) {
            return false;
        }
        vanished = true;
        close();
        return true;
    }

    /** The file's size. */
    public long bytes() {
        return bytes;
    }

    /** Records the file's new size, and moves the newly durable extents from {@code durable} into this file's index. */
    void addExtents(long size, Extents durable) {
        bytes = size;
        synchronized (extents) {
            durable.moveTo(extents);
        }
    }

    /**
     * Returns a bit set in which bit {@code i} is set if this file may contain the blob {@code sorted.get(i)}. A match
     * is not certain until the blob has been read and its checksum verified.
     */
    public BitSet mayContain(List<BlobRef> sorted) {
        return queryExtents(known -> known.among(sorted));
    }

    /**
     * Whether compaction must replace the file because of a purge. A file that holds nothing but live blobs is cleared instead.
     *
     * @param liveBytes the total length of its live blobs
     */
    public boolean checkForPurgedData(long liveBytes) {
        if (predatesPurge && queryExtents(known -> known.fill(liveBytes, bytes))) {
            predatesPurge = false;
        }
        return predatesPurge;
    }

    <T> T queryExtents(Function<Extents, T> query) {
        synchronized (extents) {
            return query.apply(extents);
        }
    }

    /**
     * Fills the array from the given offset. Returns false if the file is too short or gone, or the disk reports an
     * error.
     */
    synchronized boolean read(long offset, byte[] into) {
        if (isGone()) {
            return false;
        }
        try {
            if (open == null) {
                open = files.open(name);
            }
            return open.readInto(offset, into);
        } catch (IOException unreadable) {
            return false; // the caller treats an I/O error like a checksum mismatch, and repairs the blob
        }
    }

    synchronized void rename(String to) throws IOException {
        close();
        try {
            if (!isGone()) {
                files.rename(name, to);
            }
        } catch (NoSuchFileException deletedExternally) {
            // The file was deleted externally. BlobFiles.findVanished reports that on its next call.
        }
        name = to;
    }

    synchronized void migrateFileSuffix() throws IOException {
        if (name.endsWith(DataFileNames.OLD_SUFFIX)) {
            rename(DataFileNames.stemOf(name) + DataFileNames.SUFFIX);
        }
    }

    synchronized void delete() throws IOException {
        close();
        deleted = true;
        files.delete(name);
    }

    /** Closes the file handle. The next read reopens it. */
    synchronized void close() throws IOException {
        try (FileSystemPort.OpenFile closing = open) {
            open = null;
        }
    }
}
