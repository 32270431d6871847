package io.fluxkeeper.core.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Appends to one segment file. Small records go into space that was preallocated with zeros. */
final class SegmentWriter implements AutoCloseable {
    /** The maximum size of one write. Batches are copied through a direct buffer of this size. */
    private static final int COPY_BYTES = 256 << 10;

    private static final byte[] ZEROS = new byte[COPY_BYTES];

    private final JournalSettings settings;
    private final Preallocation preallocation;
    private final ByteBuffer buffer;
    private FileSystemPort.OpenFile file;
    private long position;
    private long zeroedTo;

    private SegmentWriter(
            FileSystemPort.OpenFile file, JournalSettings settings, Preallocation preallocation, ByteBuffer buffer) {
        this.file = file;
        this.settings = settings;
        this.preallocation = preallocation;
        this.buffer = buffer;
    }

    /** Allocates a buffer for {@link #create}. All segments of a journal share it, one at a time. */
    static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(COPY_BYTES);
    }

    /**
     * Creates the file. Its directory entry is durable when this returns.
     *
     * @param zeros decides how much space to preallocate; all segments of a journal share one instance
     */
    static SegmentWriter create(
            FileSystemPort files, String name, JournalSettings settings, Preallocation zeros, ByteBuffer buffer)
            throws IOException {
        SegmentWriter writer = new SegmentWriter(files.create(name), settings, zeros, buffer);
        writer.zeroTo(Math.min(zeros.bytes(), settings.segmentBytes()));
        files.syncDirectory();
        return writer;
    }

    /** Whether this many more bytes fit within the segment size. */
    boolean fits(long bytes) {
        return position + bytes <= settings.segmentBytes();
    }

    /** The file offset of the next write. */
    long position() {
        return position;
    }

    /** Appends the bytes. They are durable after {@link #force}. */
    void write(byte[] bytes, int length) throws IOException {
        long end = position + length;
        if (end > zeroedTo && preallocation.bytes() > 0) {
            zeroTo(Math.max(end, Math.min(settings.segmentBytes(), end + preallocation.bytes())));
        }
        put(position, bytes, length);
        position = end;
        zeroedTo = Math.max(zeroedTo, end);
    }

    /** Overwrites bytes written earlier. They are durable after {@link #force}. */
    void overwrite(long at, byte[] bytes) throws IOException {
        put(at, bytes, bytes.length);
    }

    private void put(long at, byte[] bytes, int length) throws IOException {
        for (int from = 0; from < length; from += COPY_BYTES) {
            buffer.clear().put(bytes, from, Math.min(COPY_BYTES, length - from)).flip();
            file.write(at + from, buffer);
        }
    }

    void force() throws IOException {
        file.force();
    }

    /** Preallocates space while the journal is idle, so that later writes need not wait for it. */
    void preallocate() throws IOException {
        if (zeroedTo - position < preallocation.bytes() / 2 && zeroedTo < settings.segmentBytes()) {
            zeroTo(Math.min(settings.segmentBytes(), position + preallocation.bytes()));
            file.force();
        }
    }

    /** Releases the unused preallocated space. */
    void truncateUnused() throws IOException {
        file.truncate(position);
        file.force();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Continues at the same position, after the file was closed for a rename. */
    void resume(FileSystemPort.OpenFile reopened) {
        file = reopened;
    }

    private void zeroTo(long end) throws IOException {
        while (zeroedTo < end) {
            int length = (int) Math.min(preallocation.writeBytes(COPY_BYTES), end - zeroedTo);
            buffer.clear().put(ZEROS, 0, length).flip();
            file.write(zeroedTo, buffer);
            zeroedTo += length;
        }
    }
}
