package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.ValueName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A file with large values in it: a segment of the journal, one that was trimmed from it, or one of values alone. Thread-safe. */
public final class ValueFile {
    private final FileSystemPort files;

    /** What is durable in it. Its own lock, so that the journal never waits for a reader's disk to add some. */
    private final Extents extents = new Extents();

    /** Whether this process has known it as a segment: then its history may have entries that are only here. */
    final boolean wasSegment;

    /** Changed with this object as the lock, as are the next two. */
    private volatile String name;

    private FileSystemPort.@Nullable OpenFile open;
    private boolean deleted;
    private volatile long bytes;

    /** Of a segment: where its last durable batch ends. */
    private volatile long batchesEnd;

    /** Whether somebody else has deleted it. It stays known, so that the values which it had are missed. */
    private volatile boolean vanished;

    private volatile boolean hasDamagedBatch;

    ValueFile(FileSystemPort files, String name) {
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

    /** Of a segment: whether a start could not read all its batches. */
    public boolean isDamagedSegment() {
        return vanished || hasDamagedBatch;
    }

    void foundDamagedBatch() {
        hasDamagedBatch = true;
    }

    /** Whether it has been deleted, by the peer or by somebody else. */
    synchronized boolean isGone() {
        return deleted || vanished;
    }

    /** Looks under the lock, because the peer itself may be renaming or deleting the file. */
    synchronized boolean hasJustVanished() throws IOException {
        if (isGone() || files.list().contains(name)) {
            return false;
        }
        vanished = true;
        close();
        return true;
    }

    /** What it takes on the disk. */
    public long bytes() {
        return bytes;
    }

    /** It has that size now, and those values are durable in it; they are taken out of the argument. */
    void grew(long size, Extents durable) {
        bytes = size;
        synchronized (extents) {
            durable.moveTo(extents);
        }
    }

    /** The indexes of those values that it may have: only reading them tells. */
    public BitSet mayHave(List<ValueName> sorted) {
        return ask(known -> known.among(sorted));
    }

    <T> T ask(Function<Extents, T> question) {
        synchronized (extents) {
            return question.apply(extents);
        }
    }

    /** @return false if it ends before, is gone, or the disk reports an error */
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
            return false; // a bad sector or a deleted file is damage like a wrong checksum, and is repaired the same
            // way
        }
    }

    synchronized void rename(String to) throws IOException {
        close();
        try {
            if (!isGone()) {
                files.rename(name, to);
            }
        } catch (NoSuchFileException deletedByOthers) {
            // The next search for vanished files reports it.
        }
        name = to;
    }

    synchronized void dropOldSuffix() throws IOException {
        if (name.endsWith(DataFileNames.OLD_SUFFIX)) {
            rename(DataFileNames.stemOf(name) + DataFileNames.SUFFIX);
        }
    }

    synchronized void delete() throws IOException {
        close();
        deleted = true;
        files.delete(name);
    }

    /** Until it is read again. */
    synchronized void close() throws IOException {
        try (FileSystemPort.OpenFile closing = open) {
            open = null;
        }
    }
}
