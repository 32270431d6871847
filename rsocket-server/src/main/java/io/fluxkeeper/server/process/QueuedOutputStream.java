package io.fluxkeeper.server.process;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Objects;

/** Passes whole lines to a {@link LogQueue}, so that neither a write nor a flush waits for the destination. */
final class QueuedOutputStream extends OutputStream {
    /** A longer line is queued in parts. */
    static final int PART_BYTES_MAX = 256 << 10;

    private final LogQueue queue;
    private final OutputStream destination;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** @param destination an unbuffered stream */
    QueuedOutputStream(LogQueue queue, OutputStream destination) {
        this.queue = queue;
        this.destination = destination;
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int start = offset;
        for (int next = offset + 1; next <= offset + length; next++) {
            if (bytes[next - 1] == '\n' || line.size() + next - start == PART_BYTES_MAX) {
                line.write(bytes, start, next - start);
                start = next;
                flush();
            }
        }
        line.write(bytes, start, offset + length - start);
    }

    @Override
    public synchronized void flush() {
        if (line.size() > 0) {
            byte[] bytes = line.toByteArray();
            line.reset();
            queue.add(() -> destination.write(bytes), bytes.length);
        }
    }
}
