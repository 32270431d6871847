package io.fluxkeeper.core.journal;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real file system: one directory (mode 0700) with files that only the owner can read (0600). */
public final class DiskFiles implements FileSystemPort {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OWNER_DIRECTORY = PosixFilePermissions.fromString("rwx------");

    /**
     * The maximum size of one read. The JDK copies each read through a direct buffer, and every thread caches the
     * largest buffer that it has used.
     */
    private static final int READ_BYTES_MAX = 256 << 10;

    private final Path directory;
    /** The directory's file store. It is cached, because Java reads the whole mount table for each lookup. */
    private final FileStore fileStore;

    private final boolean posix;

    /**
     * Creates the directory with owner-only permissions if it is missing. An existing directory keeps its permissions.
     * New files are always owner-only.
     */
    public DiskFiles(Path directory) throws IOException {
        this.directory = directory;
        boolean created = !Files.exists(directory);
        Files.createDirectories(directory);
        this.fileStore = Files.getFileStore(directory);
        this.posix = fileStore.supportsFileAttributeView("posix");
        if (posix && created) {
            Files.setPosixFilePermissions(directory, OWNER_DIRECTORY);
        }
    }

    /** Creates an empty file with owner-only permissions. */
    public void createEmpty(String name) throws IOException {
        Files.createFile(directory.resolve(name), ownerOnly());
    }

    public Path path(String name) {
        return directory.resolve(name);
    }

    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public OpenFile open(String name) throws IOException {
        return new DiskFile(
                FileChannel.open(directory.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public OpenFile create(String name) throws IOException {
        createEmpty(name);
        return open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void syncDirectory() throws IOException {
        if (posix) {
            // Only POSIX systems can open a directory; elsewhere the file system orders its own metadata.
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    @Override
    public long freeBytes() throws IOException {
        return fileStore.getUsableSpace();
    }

    @Override
    public @Nullable Closeable tryLock(String name) throws IOException {
        try {
            createEmpty(name);
        } catch (FileAlreadyExistsException alreadyExists) {
            // The lock file is never deleted. Only the lock on it matters, not its existence.
        }
        return ProcessLocks.tryLock(directory.resolve(name));
    }

    private FileAttribute<?>[] ownerOnly() {
        return posix
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER_ONLY)}
                : new FileAttribute<?>[0];
    }

    /** An open file, which owns its channel and closes it. */
    private record DiskFile(FileChannel channel) implements OpenFile {
        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        }

        @Override
        public byte[] read(long position, int length) throws IOException {
            int available = (int) Math.max(0, Math.min(length, channel.size() - position));
            byte[] bytes = new byte[available];
            if (!readInto(position, bytes)) {
                throw new EOFException("the file became shorter while it was read");
            }
            return bytes;
        }

        @Override
        public boolean readInto(long position, byte[] into) throws IOException {
            int done = 0;
            while (done < into.length) {
                int count = channel.read(
                        ByteBuffer.wrap(into, done, Math.min(READ_BYTES_MAX, into.length - done)), position + done);
                if (count < 0) {
                    return false;
                }
                done += count;
            }
            return true;
        }

        @Override
        public void force() throws IOException {
            channel.force(false);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
