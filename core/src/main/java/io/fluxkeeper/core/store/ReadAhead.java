package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads a file that does not change, in ever larger pieces while the reads are sequential. This saves two system calls
 * per page.
 */
final class ReadAhead {
    private static final int WINDOW_BYTES_MAX = 64 << 10;

    private final FileSystemPort.OpenFile file;
    private byte[] window = new byte[0];
    private long windowStart;

    ReadAhead(FileSystemPort.OpenFile file) {
        this.file = file;
    }

    /** Returns fewer bytes at the end of the file. */
    byte[] read(long position, int length) throws IOException {
        long offset = position - windowStart;
        if (offset >= 0 && offset + length <= window.length) {
            return Arrays.copyOfRange(window, (int) offset, (int) offset + length);
        }
        boolean sequential = offset >= 0 && offset <= window.length;
        try {
            window = file.read(
                    position, Math.max(length, sequential ? (int) Math.min(2L * window.length, WINDOW_BYTES_MAX) : 0));
        } catch (IOException unreadable) {
            window = file.read(position, length); // the bad sector may lie beyond the requested bytes
        }
        windowStart = position;
        return window.length <= length ? window : Arrays.copyOf(window, length);
    }
}
