package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.value.Crc;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Streams batches into a segment in chunks. A follower writes all its catch-up entries as one batch, and chunking
 * avoids holding a second, serialized copy of that batch on the heap.
 *
 * <p>A batch's header is written last. Until then the header's bytes are zeros, which mark the end of the journal.
 */
final class BatchOutput {
    private static final byte[] NO_HEADER = new byte[BatchHeader.BYTES];
    private static final byte[] PADDING = new byte[8];

    private final int pieceBytes;
    private final SegmentWriter segment;
    private final BlobFile values;

    /** The locations of large payloads that are not durable yet. */
    private final Extents unforced = new Extents();
    /**
     * The next chunk to append to the segment. It grows beyond {@code pieceBytes} only if a single record is larger
     * than that.
     */
    private final BinaryWriter chunk = new BinaryWriter(64 << 10);

    private int bodyCrc;
    /** The offset of the first byte in the chunk that {@link #bodyCrc} does not cover yet. */
    private int crcOffset;

    /**
     * Creates the output for one segment.
     *
     * @param pieceBytes the maximum number of bytes to buffer before writing to the segment
     * @param values the {@link BlobFile} through which the segment's blobs are read
     */
    BatchOutput(int pieceBytes, SegmentWriter segment, BlobFile values) {
        this.values = values;
        this.pieceBytes = pieceBytes;
        this.segment = segment;
    }

    /**
     * Whether a batch of this size still fits in the segment. Always false for a damaged segment, so that the journal
     * starts a new segment and can later trim the damaged one.
     */
    boolean fits(long bytes) {
        return segment.fits(chunk.size() + bytes) && !values.isDamagedSegment();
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
        chunk.writeRaw(NO_HEADER, 0, BatchHeader.BYTES);
        crcOffset = chunk.size();
        bodyCrc = 0;
        if (start != null) {
            BatchBody.writeStart(chunk, start);
        }
        for (DurableRecord record : records) {
            if (chunk.size() + BatchBody.bytesMax(record) > pieceBytes) {
                updateCrc(chunk.size());
                writeOut();
            }
            BatchBody.writeRecord(chunk, record);
            BatchBody.addTo(unforced, record, end());
            if (record instanceof DurableRecord.Append append
                    && append.entry().payload().length >= Crc.DERIVED_BYTES_MIN) {
                int length = append.entry().payload().length; // the payload is the record's last field
                updateCrc(chunk.size() - length);
                appendCrc(append.entry().checksummed().crc32c(), length);
            }
        }
        updateCrc(chunk.size());
        int bodyLength = Math.toIntExact(end() - at - BatchHeader.BYTES);
        chunk.writeRaw(PADDING, 0, BatchHeader.padded(bodyLength) - bodyLength);
        byte[] encoded = header.encode(bodyLength, bodyCrc);
        put(at, encoded);
        return BatchHeader.crcOf(encoded);
    }

    /** Makes every batch durable. */
    void force() throws IOException {
        writeOut();
        segment.force();
        values.addExtents(end(), unforced);
        values.batchesEndAt(end());
    }

    private long end() {
        return segment.position() + chunk.size();
    }

    private void updateCrc(int to) {
        appendCrc(Crc.CASTAGNOLI.of(chunk.array(), crcOffset, to), to - crcOffset);
    }

    private void appendCrc(int crc, int length) {
        bodyCrc = Crc.CASTAGNOLI.concat(bodyCrc, crc, length);
        crcOffset += length;
    }

    private void writeOut() throws IOException {
        segment.write(chunk.array(), chunk.size());
        chunk.clear();
        crcOffset = 0;
    }

    private void put(long at, byte[] header) throws IOException {
        if (at >= segment.position()) {
            System.arraycopy(header, 0, chunk.array(), (int) (at - segment.position()), header.length);
        } else {
            segment.overwrite(at, header);
        }
    }
}
