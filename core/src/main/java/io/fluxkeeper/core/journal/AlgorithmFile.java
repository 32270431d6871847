package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.consensus.Algorithm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The file that records which consensus algorithm wrote a data directory. Zab and Multi-Paxos cannot use each other's
 * records. If the file is missing or damaged, the algorithm is inferred from the journal where possible.
 */
public final class AlgorithmFile {
    static final String NAME = "peer.consensus";

    private static final int BYTES_MAX = 32;

    private AlgorithmFile() {}

    /**
     * Verifies that the directory was written with the given algorithm. If the directory records no algorithm yet,
     * durably records the given one.
     *
     * @throws DataDirectoryException if another algorithm wrote the directory
     */
    public static void require(FileSystemPort files, Algorithm algorithm, JournalRecovery journal) throws IOException {
        Algorithm written = read(files);
        requireSame(files, algorithm, written == null ? journal.writtenBy() : written);
        if (written == null) {
            write(files, algorithm);
        }
    }

    /** Like {@link #require}, but writes nothing and does not consult the journal. */
    public static void check(FileSystemPort files, Algorithm algorithm) throws IOException {
        requireSame(files, algorithm, read(files));
    }

    private static void requireSame(FileSystemPort files, Algorithm algorithm, @Nullable Algorithm known)
            throws DataDirectoryException {
        if (known != null && known != algorithm) {
            throw new DataDirectoryException("The data directory " + files.location() + " was written with " + known
                    + ", but this peer is configured for " + algorithm + ": start it with --consensus=" + known
                    + ", or give it a new data directory.");
        }
    }

    private static @Nullable Algorithm read(FileSystemPort files) throws IOException {
        if (!files.list().contains(NAME)) {
            return null;
        }
        try (FileSystemPort.OpenFile file = files.open(NAME)) {
            String text = new String(file.read(0, BYTES_MAX), StandardCharsets.UTF_8);
            return text.endsWith("\n")
                    ? Algorithm.of(text.substring(0, text.length() - 1)).orElse(null)
                    : null;
        }
    }

    private static void write(FileSystemPort files, Algorithm algorithm) throws IOException {
        boolean exists = files.list().contains(NAME);
        try (FileSystemPort.OpenFile file = exists ? files.open(NAME) : files.create(NAME)) {
            byte[] text = (algorithm + "\n").getBytes(StandardCharsets.UTF_8);
            file.truncate(0);
            file.write(0, ByteBuffer.allocateDirect(text.length).put(text).flip());
            file.force();
        }
        files.syncDirectory();
    }
}
