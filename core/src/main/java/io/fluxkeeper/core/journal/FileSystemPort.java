package io.fluxkeeper.core.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file system as the journal sees it: one flat directory, with file names that have no path. The interface is
 * small, so that tests can substitute a disk that loses, tears and corrupts writes.
 *
 * <p>Each file is used by one thread at a time, except through {@link #runInBackground}. A thread that uses a file must
 * not be interrupted, because an interrupt closes a {@code FileChannel}.
 *
 * <p>Close a file before renaming, replacing or deleting it, because Windows may refuse otherwise.
 */
public interface FileSystemPort {
    /** The directory's location, for messages. */
    String location();

    /** All files, sorted by name. */
    List<String> list() throws IOException;

    /** Opens an existing file for reading and writing. */
    OpenFile open(String name) throws IOException;

    /** Creates and opens a file, which must not exist. The creation is durable only after {@link #syncDirectory}. */
    OpenFile create(String name) throws IOException;

    /** Renames a file. The rename is durable only after {@link #syncDirectory}. */
    void rename(String from, String to) throws IOException;

    /** Deletes the file if it exists. Durable only after {@link #syncDirectory}. */
    void delete(String name) throws IOException;

    /** Makes creations, renames and deletions durable. */
    void syncDirectory() throws IOException;

    /** The free disk space, in bytes. */
    long freeBytes() throws IOException;

    /**
     * Locks the file, creating it if necessary. Returns a handle that releases the lock when closed, or null if the
     * file is already locked. The lock does not restrict reading or writing.
     */
    @Nullable Closeable tryLock(String name) throws IOException;

    /**
     * Runs an fsync whose completion the caller does not need to wait for. An implementation may run it inline, or on
     * another thread while writes continue.
     */
    default void runInBackground(Runnable fsync) {
        fsync.run();
    }

    /** An open file. */
    interface OpenFile extends Closeable {
        /** Writes all of {@code bytes} at {@code position}; the file grows as needed. */
        void write(long position, ByteBuffer bytes) throws IOException;

        /** Reads {@code length} bytes at {@code position}, or fewer at the end of the file. */
        byte[] read(long position, int length) throws IOException;

        /**
         * Fills the array with the bytes at {@code position}.
         *
         * @return false if the file is too short
         */
        default boolean readInto(long position, byte[] into) throws IOException {
            byte[] found = read(position, into.length);
            System.arraycopy(found, 0, into, 0, found.length);
            return found.length == into.length;
        }

        /** Makes all writes durable (fsync). Must never be retried after a failure. */
        void force() throws IOException;

        long size() throws IOException;

        void truncate(long size) throws IOException;
    }
}
