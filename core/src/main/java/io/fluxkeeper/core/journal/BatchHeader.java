package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BigEndian;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The 64-byte header of a journal batch. The layout is the same in every format version, so that an older release can
 * report that a journal is too new for it.
 *
 * @param format the semantics version that a reader must support; all versions so far share one body layout
 * @param peer the id of the peer that owns the journal
 * @param number the batch's sequence number
 * @param durable the last batch known to be fsynced when this one was written
 * @param committed the last zxid known to be committed at that time
 * @param before the log's last zxid before this batch
 * @param after the log's last zxid after this batch
 * @param bodyLength the body's size in bytes, before it is padded with zeros to a multiple of 8
 * @param bodyCrc the CRC32C of the body
 * @param previousCrc the previous batch's {@code crc}, so that remnants of an overwritten tail are never accepted
 * @param crc the CRC32C of the preceding 60 bytes, which indirectly covers the whole batch
 */
record BatchHeader(
        int format,
        int peer,
        long number,
        long durable,
        long committed,
        long before,
        long after,
        int bodyLength,
        int bodyCrc,
        int previousCrc,
        int crc) {
    static final int BYTES = 64;
    private static final int MAGIC = 0x464b4a42;

    private static final int CRC_AT = 60;

    /** Creates the header of a batch whose body is not written yet. {@link #encode} completes it. */
    static BatchHeader open(
            int format,
            PeerId peer,
            long number,
            long durable,
            Zxid committed,
            Zxid before,
            Zxid after,
            int previousCrc) {
        return new BatchHeader(
                format,
                peer.value(),
                number,
                durable,
                committed.value(),
                before.value(),
                after.value(),
                0,
                0,
                previousCrc,
                0);
    }

    /**
     * Encodes a header that {@link #open} created, adding the body's length and CRC. Use {@link #crcOf} to read the
     * header's own CRC from the result.
     */
    byte[] encode(int lengthOfBody, int crcOfBody) {
        BinaryWriter out = new BinaryWriter(BYTES)
                .writeInt(MAGIC)
                .writeInt(format << 16 | peer)
                .writeLong(number)
                .writeLong(durable)
                .writeLong(committed)
                .writeLong(before)
                .writeLong(after)
                .writeInt(lengthOfBody)
                .writeInt(crcOfBody)
                .writeInt(previousCrc);
        return out.writeInt(crc(out.array(), 0, CRC_AT)).array();
    }

    static int crcOf(byte[] encoded) {
        return (int) BigEndian.INT.get(encoded, CRC_AT);
    }

    /** Reads the header at offset {@code at}; null if it is missing or damaged. */
    static @Nullable BatchHeader read(byte[] bytes, int at) {
        if (at > bytes.length - BYTES) {
            return null;
        }
        BinaryReader in = new BinaryReader(bytes, at, BYTES);
        if (in.readInt() != MAGIC) {
            return null;
        }
        int formatAndPeer = in.readInt();
        BatchHeader header = new BatchHeader(
                formatAndPeer >>> 16,
                formatAndPeer & 0xffff,
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readInt());
        return header.crc == crc(bytes, at, CRC_AT) ? header : null;
    }

    /** Whether the body after the header at offset {@code at} is complete and matches its CRC. */
    boolean hasValidBody(byte[] bytes, int at) {
        return bodyLength >= 0
                && bodyLength <= bytes.length - at - BYTES
                && bodyCrc == crc(bytes, at + BYTES, bodyLength);
    }

    /** The size of the whole batch, including padding. */
    int batchBytes() {
        return BYTES + padded(bodyLength);
    }

    static int padded(int length) {
        return length + 7 & ~7;
    }

    static int crc(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
