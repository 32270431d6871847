package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BigEndian;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The 64 bytes before a batch. They keep this layout in every format version, so that an older program can say that a
 * journal is too new for it.
 *
 * @param format the semantics version that a reader must know; the layout of the body is the same in all so far
 * @param peer whose journal it is
 * @param number of the batch
 * @param durable the last batch known fsynced when this one was written
 * @param committed zxid of the last transaction known committed then
 * @param before zxid of the last entry before the batch
 * @param after zxid of the last entry after it
 * @param bodyLength bytes of the body; padded with zeros to a multiple of 8
 * @param bodyCrc CRC32C of the body
 * @param previousCrc {@code crc} of the batch before: a batch that was cut off and overwritten is never taken up again
 * @param crc CRC32C of the 60 bytes before it, and so of everything in the batch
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

    /** Of a batch whose body is still to be written: {@link #encode} completes it. */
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

    /** The bytes of an open one, now that its body is known; {@link #crcOf} is in them. */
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

    /** The header at {@code at}; null when there is none, or one that is damaged. */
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

    /** Whether the body behind the header at {@code at} is complete and what was written. */
    boolean hasSoundBody(byte[] bytes, int at) {
        return bodyLength >= 0
                && bodyLength <= bytes.length - at - BYTES
                && bodyCrc == crc(bytes, at + BYTES, bodyLength);
    }

    /** Bytes of the whole batch, its padding included. */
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
