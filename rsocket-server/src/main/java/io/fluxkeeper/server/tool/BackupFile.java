package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.server.migration.Tool;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A backup file. */
record BackupFile(Path path) implements Restoration.Source {
    static final int BUFFER_BYTES = 1 << 20;

    @Override
    public StateMeta read(BackupReader.ChunkConsumer consumer) throws IOException {
        if (Files.isDirectory(path)) {
            throw new IOException(path + " is a directory, not a backup; pass a file written by `fluxkeeper backup`");
        }
        if ((Files.exists(path) || path.toString().equals(Tool.STANDARD_STREAM)) && !Files.isRegularFile(path)) {
            throw new IOException(path + " must be a regular file, because the backup is read twice");
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES)) {
            return new BackupReader(in).read(consumer);
        }
    }

    /** Verifies the whole file and returns the metadata of its state. */
    StateMeta check() throws IOException {
        return read(chunk -> {});
    }
}
