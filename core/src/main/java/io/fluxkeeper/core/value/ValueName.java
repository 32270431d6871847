package io.fluxkeeper.core.value;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stands for bytes that stay in the journal. It is the same at every peer and never changes; which file has the bytes is
 * each peer's own business.
 *
 * @param zxid of the log entry that brought them
 * @param at where they begin in its payload
 * @param checksum CRC32C and CRC32: either alone is the same for all values that end with their own
 */
public record ValueName(long zxid, int at, int length, long checksum) implements Comparable<ValueName> {
    /** Shorter values stay in the heap: a name would save little, and reading them would cost a system call. */
    public static final int LENGTH_MIN = 512;

    /** In the place of the length of some data: a name follows instead. */
    public static final int MARK = -2;

    /** Of a name, without the mark. */
    public static final int BYTES = 24;

    public static ValueName of(Zxid zxid, int at, byte[] value) {
        return new ValueName(zxid.value(), at, value.length, checksumOf(value));
    }

    /** Whether these are its bytes. */
    public boolean names(byte[] value) {
        return value.length == length && checksumOf(value) == checksum;
    }

    private static long checksumOf(byte[] value) {
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(value, 0, value.length);
        low.update(value, 0, value.length);
        return high.getValue() << Integer.SIZE | low.getValue();
    }

    public BinaryWriter writeTo(BinaryWriter out) {
        return out.writeLong(zxid).writeInt(at).writeInt(length).writeLong(checksum);
    }

    /** @throws MalformedBytesException if these are not the bytes of a name */
    public static ValueName read(BinaryReader in) {
        ValueName name = new ValueName(in.readNotNegative("a zxid"), in.readInt(), in.readInt(), in.readLong());
        if (name.at < 0 || name.length < LENGTH_MIN) {
            throw new MalformedBytesException("no value has " + name.length + " bytes at " + name.at);
        }
        return name;
    }

    /** Where data may stand: the name that stands for them. Null if they are there themselves; then nothing was read. */
    public static @Nullable ValueName readIfMarked(BinaryReader in) {
        return in.skipInt(MARK) ? read(in) : null;
    }

    /** As the key of a row. */
    public String key() {
        return HexFormat.of().formatHex(writeTo(new BinaryWriter(BYTES)).toByteArray());
    }

    /** @throws MalformedBytesException if it is none that {@link #key} gives */
    public static ValueName ofKey(String key) {
        if (key.length() != 2 * BYTES || !key.chars().allMatch(HexFormat::isHexDigit)) {
            throw new MalformedBytesException("the name of a value has " + 2 * BYTES + " hexadecimal digits");
        }
        return read(new BinaryReader(HexFormat.of().parseHex(key)));
    }

    /** In the order of the log. */
    @Override
    public int compareTo(ValueName other) {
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
