package io.fluxkeeper.core.store;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets a reader take any time over a checkpoint. MVStore reuses no space while a version is pinned, so the state file would grow with every commit. Once the commits amount to a quarter of the state, the unread rows are therefore copied to a temporary file, and the version is released once all are copied. Used only by the store thread.
 */
final class SpoolingPin implements StateStore.Pin {

    /** Commits of this total size are tolerated without a copy, however small the state is. */
    private static final long TOLERATED_BYTES = 256 << 10;

    private static final int CHUNK_BYTES = 256 << 10;

    /** The copy needs no durability. But if the kernel wrote all of it at once, the journal's fsyncs would wait behind that. */
    private static final long FORCED_BYTES = 2 << 20;

    private static final long FREE_BYTES_MIN = 64 << 20;

    private final StateStore.Pin version;
    private final FileSystemPort files;

    private @Nullable Iterator<StateChunk> uncopied;
    private long committedBytes;
    private boolean copyDue;
    private boolean released;
    private boolean closed;

    /** Damage that the copy has met. The reader gets it after the rows before it. */
    private @Nullable UncheckedIOException damage;

    /** A chunk that was taken from the version, but could not be written yet. */
    private @Nullable StateChunk unwritten;

    private FileSystemPort.@Nullable OpenFile spool;
    private String spoolName = "";
    private long readPosition;
    private long writePosition;

    SpoolingPin(StateStore.Pin version, FileSystemPort files) {
        this.version = version;
        this.files = files;
    }

    @Override
    public StateMeta meta() {
        return version.meta();
    }

    @Override
    public Iterator<StateChunk> chunks(int chunkBytes) {
        Iterator<StateChunk> rest = uncopied(chunkBytes);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                if (closed) {
                    throw new UncheckedIOException(new IOException("the state file has been closed or replaced"));
                }
                return readPosition < writePosition
                        || unwritten != null
                        || damage != null
                        || !released && rest.hasNext();
            }

            @Override
            public StateChunk next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                if (readPosition < writePosition) {
                    return readCopy();
                }
                if (damage != null) {
                    throw damage;
                }
                StateChunk chunk = unwritten == null ? rest.next() : unwritten;
                unwritten = null;
                return chunk;
            }
        };
    }

    private Iterator<StateChunk> uncopied(int chunkBytes) {
        if (uncopied == null) {
            uncopied = version.chunks(chunkBytes);
        }
        return uncopied;
    }

    /** Counts a commit. If the store has had too little idle time for the copy, the commit copies twice as much as it writes. */
    void beforeCommit(long bytes, long stateBytes) {
        committedBytes += bytes;
        copyDue |= committedBytes > Math.max(TOLERATED_BYTES, stateBytes / 4);
        if (committedBytes > stateBytes / 2) {
            copy(2 * bytes);
        }
    }

    /** Copies at least this many bytes if a copy is due, and returns whether another call would copy more. */
    boolean copy(long bytes) {
        if (released || !copyDue) {
            return false;
        }
        Iterator<StateChunk> rest = uncopied(CHUNK_BYTES);
        try {
            // The copy must not take the space that commits and the journal need.
            if (files.freeBytes() - bytes < FREE_BYTES_MIN) {
                return false;
            }
            long end = writePosition + bytes;
            while (unwritten != null || rest.hasNext()) {
                if (writePosition >= end) {
                    return true;
                }
                unwritten = unwritten == null ? rest.next() : unwritten;
                append(unwritten);
                unwritten = null;
            }
        } catch (UncheckedIOException unreadable) {
            damage = unreadable;
        } catch (IOException notCopied) {
            return false; // the version stays pinned, and a later call tries again
        }
        release();
        return false;
    }

    private void append(StateChunk chunk) throws IOException {
        if (spool == null) {
            spoolName = StateFileNames.freeSpool(files.list()::contains);
            spool = files.create(spoolName);
        }
        BinaryWriter encoded = ChunkCodec.write(chunk);
        spool.write(writePosition, ByteBuffer.allocate(Integer.BYTES).putInt(0, encoded.size()));
        spool.write(writePosition + Integer.BYTES, ByteBuffer.wrap(encoded.array(), 0, encoded.size()));
        if (writePosition / FORCED_BYTES != (writePosition + encoded.size()) / FORCED_BYTES) {
            spool.force();
        }
        writePosition += Integer.BYTES + encoded.size();
    }

    private StateChunk readCopy() {
        FileSystemPort.OpenFile file = Objects.requireNonNull(spool);
        try {
            int size = new BinaryReader(file.read(readPosition, Integer.BYTES)).readInt();
            if (size < 0 || size > writePosition - readPosition) {
                throw new MalformedBytesException("a chunk has an invalid size");
            }
            StateChunk chunk = ChunkCodec.read(new BinaryReader(file.read(readPosition + Integer.BYTES, size)));
            if (!chunk.isIntact()) {
                throw new MalformedBytesException("a chunk fails its checksum");
            }
            readPosition += Integer.BYTES + size;
            return chunk;
        } catch (IOException | MalformedBytesException unreadable) {
            throw new UncheckedIOException(new IOException(
                    "its temporary copy " + spoolName + " cannot be read: " + unreadable.getMessage(), unreadable));
        }
    }

    private void release() {
        released = true;
        version.close();
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        release();
        FileSystemPort.OpenFile file = spool;
        spool = null;
        try {
            if (file != null) {
                file.close();
                files.delete(spoolName);
            }
        } catch (IOException notDeleted) {
            // The next start deletes the file.
        }
    }
}
