package io.fluxkeeper.server.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A file that has its name only once it is whole and on the disk. Only its owner can read it. Nothing is overwritten. */
public final class NewFile {
    /** Writes it, and fails if it is not as it should be. */
    public interface Filling {
        void fill(Path unfinished) throws IOException, InterruptedException;
    }

    private NewFile() {}

    public static void requireNone(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new IOException(file + " exists already, and nothing is overwritten");
        }
    }

    public static void write(Path file, Filling filling) throws IOException, InterruptedException {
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
