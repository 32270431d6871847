package io.fluxkeeper.core.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * File locks that are exclusive both between processes and within this process. POSIX drops a process's lock when the
 * process closes <i>any</i> channel to the file. This class therefore tracks the files that it has locked, and never
 * opens them a second time.
 */
final class ProcessLocks {
    /**
     * The one byte that is locked, far beyond any data. Windows denies access to locked bytes through every other
     * channel, even within the process. The byte lies within the whole-file locks that earlier releases take.
     */
    private static final long LOCKED_BYTE = Long.MAX_VALUE - 1;

    /**
     * The locks that this process holds, keyed by file identity (inode) rather than path. The map also keeps each
     * channel reachable. If the garbage collector closed the channel of a deleted file, the file system could give its
     * inode to a new file, which would then appear to be locked. Synchronize on the map, because peers in one process
     * start on separate threads.
     */
    private static final Map<Object, FileChannel> HELD = new HashMap<>();

    private ProcessLocks() {}

    /** Locks an existing file. Returns null if this process or another one already holds the lock. */
    static @Nullable Closeable tryLock(Path file) throws IOException {
        Object identity = identity(file);
        synchronized (HELD) {
            if (HELD.containsKey(identity)) {
                return null;
            }
            FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
            if (lockOrNull(channel) == null) {
                channel.close();
                return null;
            }
            HELD.put(identity, channel);
            return () -> release(identity, channel);
        }
    }

    /**
     * The file's key (its inode). Falls back to the path on systems without file keys; on those systems, closing
     * another channel does not drop a lock.
     */
    private static Object identity(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath() : key;
    }

    private static void release(Object identity, FileChannel channel) throws IOException {
        synchronized (HELD) {
            if (channel.isOpen()) { // a repeated release must not remove the entry of the lock's next owner
                HELD.remove(identity);
                channel.close();
            }
        }
    }

    private static @Nullable FileLock lockOrNull(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(LOCKED_BYTE, 1, false);
        } catch (OverlappingFileLockException heldByAnotherClassLoader) {
            return null;
        }
    }
}
