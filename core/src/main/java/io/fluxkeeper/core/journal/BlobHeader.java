package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.binary.BigEndian;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.value.BlobRef;
import org.jspecify.annotations.Nullable;

/**
 * The 32-byte header of a blob that is stored outside a journal batch. It holds a magic number, the blob reference, and
 * the CRC32C of both.
 *
 * @param lost whether the blob was declared lost, in which case no data follows the header
 */
record BlobHeader(BlobRef name, boolean lost) {
    static final int BYTES = 32;

    private static final int MAGIC = 0x464b5656;
    private static final int LOST_MAGIC = 0x464b564c;
    private static final int CRC_AT = BYTES - Integer.BYTES;

    void writeTo(BinaryWriter out) {
        int at = out.size();
        name.writeTo(out.writeInt(lost ? LOST_MAGIC : MAGIC));
        out.writeInt(BatchHeader.crc(out.array(), at, CRC_AT));
    }

    /** Reads the header at offset {@code at}; null if it is missing or damaged. */
    static @Nullable BlobHeader read(byte[] bytes, int at) {
        int magic = at > bytes.length - BYTES ? 0 : (int) BigEndian.INT.get(bytes, at);
        if (magic != MAGIC && magic != LOST_MAGIC
                || (int) BigEndian.INT.get(bytes, at + CRC_AT) != BatchHeader.crc(bytes, at, CRC_AT)) {
            return null;
        }
        try {
            return new BlobHeader(
                    BlobRef.read(new BinaryReader(bytes, at + Integer.BYTES, BlobRef.BYTES)), magic == LOST_MAGIC);
        } catch (MalformedBytesException notAHeader) {
            return null;
        }
    }

    /**
     * Adds the blob's location to the index.
     *
     * @param position the file offset of this header
     * @return the file offset of the next header
     */
    long addTo(Extents extents, long position) {
        extents.add(name.zxid(), name.at(), name.length(), lost ? Extents.LOST_OFFSET : position + BYTES);
        return position + BYTES + (lost ? 0 : Integer.toUnsignedLong(BatchHeader.padded(name.length())));
    }
}
