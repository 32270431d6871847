package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.DurableRecord;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Streams batches into a segment in chunks. A follower writes its whole catch-up as one batch, and chunking avoids a
 * second, serialized copy of it on the heap.
 *
 * <p>A batch's header is written last. Until then its place holds zeros, which mark the end of the journal.
 */
final class BatchOutput {
    private static final byte[] NO_HEADER = new byte[BatchHeader.BYTES];
    private static final byte[] PADDING = new byte[8];

    private final int pieceBytes;
    private final SegmentWriter segment;
    private final ValueFile values;

    /** The locations of large payloads that are not durable yet. */
    private final Extents unforced = new Extents();
    /** The next chunk to append to the segment. It exceeds {@code pieceBytes} only if a single record does. */
    private final BinaryWriter piece = new BinaryWriter(64 << 10);

    private final CRC32C bodyCrc = new CRC32C();
    /** The offset of the first byte in the chunk that {@link #bodyCrc} does not cover yet. */
    private int unsummed;

    /**
     * @param pieceBytes the chunk size: buffered bytes are written out before they would exceed it
     * @param values the same segment, as blob readers see it
     */
    BatchOutput(int pieceBytes, SegmentWriter segment, ValueFile values) {
        this.values = values;
        this.pieceBytes = pieceBytes;
        this.segment = segment;
    }

    /** Whether a batch of this size still fits. A damaged segment accepts no batches, so that it can be trimmed. */
    boolean hasRoom(long bytes) {
        return segment.hasRoom(piece.size() + bytes) && !values.isDamagedSegment();
    }

    /**
     * Appends a batch, which is not durable until {@link #force}.
     *
     * @param start null except for the first batch of a segment
     * @param header the header, still without the body's length and CRC
     * @return the header's CRC, which the next header must include
     */
    int add(@Nullable SegmentStart start, List<DurableRecord> records, BatchHeader header) throws IOException {
        long at = end();
        piece.writeRaw(NO_HEADER, 0, BatchHeader.BYTES);
        unsummed = piece.size();
        bodyCrc.reset();
        if (start != null) {
            BatchBody.writeStart(piece, start);
        }
        for (DurableRecord record : records) {
            if (piece.size() + BatchBody.bytesMax(record) > pieceBytes) {
                sum();
                writeOut();
            }
            BatchBody.writeRecord(piece, record);
            BatchBody.addTo(unforced, record, end());
        }
        sum();
        int bodyLength = Math.toIntExact(end() - at - BatchHeader.BYTES);
        piece.writeRaw(PADDING, 0, BatchHeader.padded(bodyLength) - bodyLength);
        byte[] encoded = header.encode(bodyLength, (int) bodyCrc.getValue());
        put(at, encoded);
        return BatchHeader.crcOf(encoded);
    }

    /** Makes every batch durable. */
    void force() throws IOException {
        writeOut();
        segment.force();
        values.grew(end(), unforced);
        values.batchesEndAt(end());
    }

    private long end() {
        return segment.position() + piece.size();
    }

    private void sum() {
        bodyCrc.update(piece.array(), unsummed, piece.size() - unsummed);
        unsummed = piece.size();
    }

    private void writeOut() throws IOException {
        segment.write(piece.array(), piece.size());
        piece.clear();
        unsummed = 0;
    }

    private void put(long at, byte[] header) throws IOException {
        if (at >= segment.position()) {
            System.arraycopy(header, 0, piece.array(), (int) (at - segment.position()), header.length);
        } else {
            segment.overwrite(at, header);
        }
    }
}
