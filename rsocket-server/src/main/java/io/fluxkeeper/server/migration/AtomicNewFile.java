package io.fluxkeeper.server.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Creates a file atomically: it gets its name only once it is complete and durable. Only its owner can read it.
 * {@link #requireNone} guards against overwriting.
 */
public final class AtomicNewFile {
    /** Writes the contents to a temporary file and verifies them. */
    public interface ContentWriter {
        void fill(Path unfinished) throws IOException, InterruptedException;
    }

    private AtomicNewFile() {}

    public static void requireNone(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new IOException(file + " already exists; choose another file");
        }
    }

    public static void write(Path file, ContentWriter filling) throws IOException, InterruptedException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        Path unfinished = Files.createTempFile(directory, file.getFileName() + ".", ".unfinished");
        try {
            filling.fill(unfinished);
            try (FileChannel written = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
