package io.fluxkeeper.core.value;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a blob: a large value that stays in the journal instead of the heap. A reference is immutable and the
 * same on every peer; each peer tracks which of its files holds the bytes.
 *
 * @param zxid the log entry that wrote the blob
 * @param at the blob's offset in that entry's payload
 * @param checksum the blob's CRC32C and CRC32, concatenated. One CRC is not enough: if an application appends that same
 *     kind of CRC to each of its values, all those values have the same CRC
 */
public record BlobRef(long zxid, int at, int length, long checksum) implements Comparable<BlobRef> {
    /**
     * The minimum length of a blob. Shorter values stay in the heap, because a reference would save little memory and
     * each read would cost a system call.
     */
    public static final int LENGTH_MIN = 512;

    /** Written instead of a data length to signal that a blob reference follows. */
    public static final int MARK = -2;

    /** The encoded size of a reference, without {@link #MARK}. */
    public static final int BYTES = 24;

    public static BlobRef of(Zxid zxid, int at, byte[] value) {
        return new BlobRef(
                zxid.value(), at, value.length, ChecksummedBytes.of(value).checksum());
    }

    /** Whether the value matches this reference's length and checksum. */
    public boolean matches(byte[] value) {
        return value.length == length && ChecksummedBytes.of(value).checksum() == checksum;
    }

    public BinaryWriter writeTo(BinaryWriter out) {
        return out.writeLong(zxid).writeInt(at).writeInt(length).writeLong(checksum);
    }

    /**
     * Reads what {@link #writeTo} wrote.
     *
     * @throws MalformedBytesException if the bytes are not a valid reference
     */
    public static BlobRef read(BinaryReader in) {
        BlobRef ref = new BlobRef(in.readNonNegative("a zxid"), in.readInt(), in.readInt(), in.readLong());
        if (ref.at < 0 || ref.length < LENGTH_MIN) {
            throw new MalformedBytesException("invalid blob reference: " + ref.length + " bytes at offset " + ref.at);
        }
        return ref;
    }

    /** Reads a reference from a data field. If the field holds inline data, returns null and consumes nothing. */
    public static @Nullable BlobRef readIfMarked(BinaryReader in) {
        return in.skipInt(MARK) ? read(in) : null;
    }

    /** Encodes this reference as a row key. */
    public String key() {
        return HexFormat.of().formatHex(writeTo(new BinaryWriter(BYTES)).toByteArray());
    }

    /**
     * Decodes a row key.
     *
     * @throws MalformedBytesException if the string is not a result of {@link #key}
     */
    public static BlobRef ofKey(String key) {
        if (key.length() != 2 * BYTES || !key.chars().allMatch(HexFormat::isHexDigit)) {
            throw new MalformedBytesException("a blob key must have " + 2 * BYTES + " hexadecimal digits");
        }
        return read(new BinaryReader(HexFormat.of().parseHex(key)));
    }

    /** Sorts in log order. */
    @Override
    public int compareTo(BlobRef other) {
        int order = Long.compare(zxid, other.zxid);
        order = order != 0 ? order : Integer.compare(at, other.at);
        order = order != 0 ? order : Integer.compare(length, other.length);
        return order != 0 ? order : Long.compareUnsigned(checksum, other.checksum);
    }

    @Override
    public String toString() {
        return "the " + length + " bytes written at " + new Zxid(zxid);
    }
}
