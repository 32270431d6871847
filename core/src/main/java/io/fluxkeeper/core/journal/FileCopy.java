package io.fluxkeeper.core.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Copies an open file into a data directory. */
public final class FileCopy {

    private static final int STEP_BYTES = 256 << 10;

    private FileCopy() {}

    /**
     * Copies the file. The copy is durable when this returns.
     *
     * @param name the target file, which must not exist
     */
    public static void write(FileSystemPort.OpenFile from, FileSystemPort directory, String name) throws IOException {
        try (FileSystemPort.OpenFile to = directory.create(name)) {
            for (long at = 0; at < from.size(); at += STEP_BYTES) {
                to.write(at, ByteBuffer.wrap(from.read(at, STEP_BYTES)));
            }
            to.force();
        }
        directory.syncDirectory();
    }
}
