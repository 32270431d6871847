package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;

/**
 * Finds the blobs in a file by reading only headers. After damage it resumes at the next header, so one bad block loses
 * few blobs. A blob's contents are verified only when it is read.
 */
final class BlobScan {
    private static final int WINDOW_BYTES = 8 << 10;

    /** An upper bound on the size of a header, or of a record without its payload. */
    private static final int HEAD_BYTES_MAX = 512;

    private static final int ALIGNMENT = 8;

    private final FileSystemPort.OpenFile file;
    private final long size;
    private final Extents found = new Extents();
    private byte[] window = new byte[0];
    private long windowAt;

    private BlobScan(FileSystemPort.OpenFile file) throws IOException {
        this.file = file;
        this.size = file.size();
    }

    static Extents of(FileSystemPort.OpenFile file) throws IOException {
        BlobScan scan = new BlobScan(file);
        long position = 0;
        while (position < scan.size) {
            position = scan.next(position);
        }
        return scan.found;
    }

    private long next(long position) throws IOException {
        int at = moveWindowTo(position);
        BatchHeader batch = BatchHeader.read(window, at);
        if (batch != null && batch.bodyLength() >= 0 && batch.batchBytes() > 0) {
            long body = position + BatchHeader.BYTES;
            readRecords(body, Math.min(size, body + batch.bodyLength()));
            return position + batch.batchBytes();
        }
        BlobHeader value = BlobHeader.read(window, at);
        return value == null ? position + ALIGNMENT : value.addTo(found, position);
    }

    private void readRecords(long from, long end) throws IOException {
        long position = from;
        while (end - position > BlobRef.LENGTH_MIN) {
            int at = moveWindowTo(position);
            BinaryReader in = new BinaryReader(window, at, window.length - at);
            try {
                Zxid zxid = BatchBody.skipToPayload(in);
                int length = zxid == null ? 0 : Math.max(0, in.readInt());
                position += (long) in.position() - at + length;
                if (zxid != null) {
                    BatchBody.addTo(found, zxid, length, position);
                }
            } catch (MalformedBytesException damaged) {
                return; // skip the rest of the batch; its blobs will be reported as missing when read
            }
        }
    }

    /** Moves the read window to cover {@code position}, and returns the position's offset within the window. */
    private int moveWindowTo(long position) throws IOException {
        if (position < windowAt || Math.min(size, position + HEAD_BYTES_MAX) > windowAt + window.length) {
            window = file.read(position, WINDOW_BYTES);
            windowAt = position;
        }
        return (int) (position - windowAt);
    }
}
