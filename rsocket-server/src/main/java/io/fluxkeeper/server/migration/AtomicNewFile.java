package io.fluxkeeper.server.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Creates a file atomically: it gets its name only once it is complete and durable. Only its owner can read it. An
 * existing file is never overwritten.
 */
public final class AtomicNewFile {
    /** Writes the contents to a temporary file and verifies them. */
    public interface ContentWriter {
        void fill(Path unfinished) throws IOException, InterruptedException;
    }

    private AtomicNewFile() {}

    /** Fails if the file exists, so that a command can fail early instead of in {@link #write}. */
    public static void requireAbsent(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new IOException(alreadyExists(file));
        }
    }

    public static void write(Path file, ContentWriter writer) throws IOException, InterruptedException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        Path unfinished = Files.createTempFile(directory, file.getFileName() + ".", ".unfinished");
        if (unfinished.getFileSystem().equals(FileSystems.getDefault())) {
            unfinished.toFile().deleteOnExit(); // SIGINT and SIGTERM skip the finally block
        }
        try {
            writer.fill(unfinished);
            try (FileChannel written = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            publish(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (IOException unsupported) {
            // Windows and some network shares cannot sync a directory. The file itself is complete.
        }
    }

    /**
     * Gives the finished file its name through a hard link, which fails if the name was taken in the meantime. A rename
     * would overwrite the other file.
     */
    private static void publish(Path finished, Path file) throws IOException {
        try {
            if (!tryLink(finished, file)) {
                reserveAndRename(finished, file);
            }
        } catch (FileAlreadyExistsException taken) {
            throw new IOException(alreadyExists(file), taken);
        }
    }

    /** Returns false if the file system has no hard links, like FAT and some network shares. */
    private static boolean tryLink(Path finished, Path file) throws IOException {
        try {
            Files.createLink(file, finished);
            return true;
        } catch (FileAlreadyExistsException taken) {
            throw taken;
        } catch (UnsupportedOperationException | FileSystemException unsupported) {
            return false; // if the link failed for another reason, the fallback will fail too and report it
        }
    }

    /**
     * Reserves the name with an empty file, then renames the finished file over it. A crash in between leaves the empty
     * file.
     */
    private static void reserveAndRename(Path finished, Path file) throws IOException {
        Files.createFile(file);
        try {
            Files.move(finished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException failure) {
            Files.deleteIfExists(file);
            throw failure;
        }
    }

    private static String alreadyExists(Path file) {
        return file + " already exists; choose another file";
    }
}
