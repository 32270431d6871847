package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.ValueName;
import java.io.IOException;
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

    ValueFile(FileSystemPort files, String name) {
        this.files = files;
        this.name = name;
        this.wasSegment = Segment.isName(name);
    }

    String name() {
        return name;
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

    /** @return false if it ends before, or is gone */
    synchronized boolean read(long offset, byte[] into) throws IOException {
        if (deleted) {
            return false;
        }
        if (open == null) {
            open = files.open(name);
        }
        return open.readInto(offset, into);
    }

    synchronized void rename(String to) throws IOException {
        close();
        files.rename(name, to);
        name = to;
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
