package io.fluxkeeper.core.windows;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.CopyOption;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.HandleTrackingFS;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A view of the real file system with Windows' strictest rules: an open file cannot be deleted, renamed or replaced,
 * and locked bytes are accessible only through the channel that locked them. Lucene's own {@code WindowsFS} has no
 * locks and allows replacing.
 *
 * <p>As a JUnit extension, it fails a test for any violation, even if the code under test swallowed the exception.
 */
public final class WindowsFileSystem extends HandleTrackingFS implements AfterEachCallback {
    private final Map<Object, Path> handles = new ConcurrentHashMap<>();
    private final Map<LockingChannel, FileLock> locks = new ConcurrentHashMap<>();
    private final Queue<IOException> violations = new ConcurrentLinkedQueue<>();

    public WindowsFileSystem() {
        super("windows://", FileSystems.getDefault());
    }

    /** The files that are open, and would therefore prevent the deletion of their directory. */
    public List<Path> openFiles() {
        return List.copyOf(handles.values());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        assertThat(violations).isEmpty();
    }

    @Override
    protected void onOpen(Path path, Object handle) {
        handles.put(handle, path);
    }

    @Override
    protected void onClose(Path path, Object handle) {
        handles.remove(handle);
    }

    @Override
    public void delete(Path path) throws IOException {
        requireClosed(path);
        super.delete(path);
    }

    @Override
    public boolean deleteIfExists(Path path) throws IOException {
        requireClosed(path);
        return super.deleteIfExists(path);
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        requireClosed(source);
        requireClosed(target);
        super.move(source, target, options);
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return new LockingChannel(path, super.newFileChannel(path, options, attributes));
    }

    private void requireClosed(Path path) throws IOException {
        if (handles.containsValue(path)) {
            throw violation(path, "the file is open");
        }
    }

    private IOException violation(Path path, String reason) {
        IOException violation = new FileSystemException(path.toString(), null, reason);
        violations.add(violation);
        return violation;
    }

    /** Enforces locks on positional reads and writes, which are the only kind that the storage code uses. */
    private final class LockingChannel extends FilterFileChannel {
        private final Path path;

        LockingChannel(Path path, FileChannel channel) {
            super(channel);
            this.path = path;
        }

        @Override
        public FileLock tryLock(long position, long size, boolean shared) throws IOException {
            FileLock lock = super.tryLock(position, size, shared);
            if (lock != null) {
                locks.put(this, lock);
            }
            return lock;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            requireUnlocked(position, target.remaining());
            return super.read(target, position);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            requireUnlocked(position, source.remaining());
            return super.write(source, position);
        }

        private void requireUnlocked(long position, int size) throws IOException {
            for (Map.Entry<LockingChannel, FileLock> held : locks.entrySet()) {
                LockingChannel owner = held.getKey();
                FileLock lock = held.getValue();
                if (owner != this && owner.path.equals(path) && lock.isValid() && lock.overlaps(position, size)) {
                    throw violation(path, "another channel has locked a portion of the file");
                }
            }
        }
    }
}
