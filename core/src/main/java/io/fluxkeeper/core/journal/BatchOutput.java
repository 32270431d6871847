package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.DurableRecord;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Batches on their way into a segment, one behind another, a piece at a time: a follower takes all that it lacked as one
 * batch, and its heap need not hold that again as bytes.
 *
 * <p>A batch's header is written last. Until then zeros are in its place, where a journal ends.
 */
final class BatchOutput {
    private static final byte[] NO_HEADER = new byte[BatchHeader.BYTES];
    private static final byte[] PADDING = new byte[8];

    private final int pieceBytes;
    private final SegmentWriter segment;
    private final ValueFile values;

    /** Large payloads that are not durable yet. */
    private final Extents unforced = new Extents();
    /** What goes behind the segment's end next; longer than a piece only for a record that is. */
    private final BinaryWriter piece = new BinaryWriter(64 << 10);

    private final CRC32C bodyCrc = new CRC32C();
    /** Where in the piece the CRC of the body goes on. */
    private int unsummed;

    /**
     * @param pieceBytes written out before they would be more
     * @param values the same segment, for those who read large values from it
     */
    BatchOutput(int pieceBytes, SegmentWriter segment, ValueFile values) {
        this.values = values;
        this.pieceBytes = pieceBytes;
        this.segment = segment;
    }

    /** Whether a batch of that length still fits the segment. A damaged segment takes none, so that it can be trimmed. */
    boolean hasRoom(long bytes) {
        return segment.hasRoom(piece.size() + bytes) && !values.isDamagedSegment();
    }

    /**
     * Adds a batch, not durable yet.
     *
     * @param start only for the first one of a segment
     * @param header without what the body gives
     * @return the CRC of the header, which the next one names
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
