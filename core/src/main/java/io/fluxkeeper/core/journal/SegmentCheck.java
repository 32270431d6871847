package io.fluxkeeper.core.journal;

import java.util.zip.CRC32C;

/** Verifies the checksums of a journal segment's durable batches, one chunk at a time, while the journal is in use. */
public final class SegmentCheck {
    private static final int WINDOW_BYTES = 256 << 10;

    private final BlobFile segment;
    private final long end;
    private long position;
    private boolean damaged;

    public SegmentCheck(BlobFile segment) {
        this.segment = segment;
        this.end = segment.batchesEnd();
    }

    public boolean isDone() {
        return damaged || position >= end || segment.isGone();
    }

    public boolean hasFoundDamage() {
        return damaged;
    }

    /** Verifies the next chunk of the segment, and returns the number of bytes read. */
    public long step() {
        long start = position;
        byte[] window = new byte[(int) Math.min(WINDOW_BYTES, end - start)];
        if (!(segment.read(start, window) && checkBatches(window)) && !segment.isGone()) {
            damaged = true;
            segment.foundDamagedBatch();
        }
        return Math.max(window.length, position - start);
    }

    /** Checks the batches whose headers lie in {@code window}, the chunk of the segment that was just read. */
    private boolean checkBatches(byte[] window) {
        long start = position;
        do {
            int at = (int) (position - start);
            BatchHeader header = BatchHeader.read(window, at);
            if (header == null || !(header.hasValidBody(window, at) || hasValidBodyInFile(header))) {
                return false;
            }
            position += header.batchBytes();
        } while (position + BatchHeader.BYTES <= start + window.length);
        return true;
    }

    private boolean hasValidBodyInFile(BatchHeader header) {
        CRC32C crc = new CRC32C();
        for (int done = 0; done < header.bodyLength(); done += WINDOW_BYTES) {
            byte[] piece = new byte[Math.min(WINDOW_BYTES, header.bodyLength() - done)];
            if (!segment.read(position + BatchHeader.BYTES + done, piece)) {
                return false;
            }
            crc.update(piece, 0, piece.length);
        }
        return (int) crc.getValue() == header.bodyCrc();
    }
}
