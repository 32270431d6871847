package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads pages into reused arrays, and reads further ahead the longer the reads are sequential. Must be cleared when the file changes. */
final class ReadAhead {
    private static final int WINDOW_BYTES_MAX = 64 << 10;

    private final FileSystemPort.OpenFile file;

    /** The arrays whose length is a power of two, by its logarithm. */
    private final byte[][] windows = new byte[Integer.SIZE][];

    private byte[] window = new byte[0];
    private long windowStart;

    ReadAhead(FileSystemPort.OpenFile file) {
        this.file = file;
    }

    void clear() {
        window = new byte[0];
    }

    /** Reads {@code length} bytes at the position, or fewer if the file ends first. The result is valid until the next read. */
    ByteBuffer read(long position, int length) throws IOException {
        long offset = position - windowStart;
        if (offset >= 0 && offset + length <= window.length) {
            return ByteBuffer.wrap(window).slice((int) offset, length);
        }
        boolean sequential = offset >= 0 && offset <= window.length;
        int wanted = Math.max(length, sequential ? Math.min(2 * window.length, WINDOW_BYTES_MAX) : 1);
        return wanted <= WINDOW_BYTES_MAX && fill(position, wanted)
                ? ByteBuffer.wrap(window).slice(0, length)
                : ByteBuffer.wrap(file.read(position, length));
    }

    private boolean fill(long position, int bytesMin) {
        int logarithm = Integer.SIZE - Integer.numberOfLeadingZeros(bytesMin - 1);
        if (windows[logarithm] == null) {
            windows[logarithm] = new byte[1 << logarithm];
        }
        clear();
        try {
            if (!file.readInto(position, windows[logarithm])) {
                return false;
            }
        } catch (IOException unreadable) {
            return false; // the bad sector may lie behind the page, so the caller reads that alone
        }
        window = windows[logarithm];
        windowStart = position;
        return true;
    }
}
