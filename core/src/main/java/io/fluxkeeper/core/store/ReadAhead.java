package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A read-ahead buffer for a file that does not change. The buffer grows while reads are sequential, which saves two
 * system calls per page.
 */
final class ReadAhead {
    private static final int WINDOW_BYTES_MAX = 64 << 10;

    private final FileSystemPort.OpenFile file;
    private byte[] window = new byte[0];
    private long windowStart;

    ReadAhead(FileSystemPort.OpenFile file) {
        this.file = file;
    }

    /**
     * Reads {@code length} bytes at the position, or fewer if the file ends first. The result is a view of the buffer,
     * and stays valid because each refill allocates a new array.
     */
    ByteBuffer read(long position, int length) throws IOException {
        long offset = position - windowStart;
        if (offset >= 0 && offset + length <= window.length) {
            return ByteBuffer.wrap(window).slice((int) offset, length);
        }
        boolean sequential = offset >= 0 && offset <= window.length;
        try {
            window = file.read(
                    position, Math.max(length, sequential ? (int) Math.min(2L * window.length, WINDOW_BYTES_MAX) : 0));
        } catch (IOException unreadable) {
            window = file.read(position, length); // retry without read-ahead, which may have hit a bad sector
        }
        windowStart = position;
        return ByteBuffer.wrap(window).slice(0, Math.min(length, window.length));
    }
}
