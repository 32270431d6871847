package io.fluxkeeper.core.binary;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link BinaryWriter} wrote. Every read checks the remaining length before it allocates, so malicious or
 * corrupt input cannot cause an allocation larger than the input itself.
 */
public final class BinaryReader {
    private static final char REPLACEMENT = '\ufffd';

    private final byte[] bytes;
    private final int end;
    private int position;

    private @Nullable ObjIntConsumer<byte[]> arrays;

    public BinaryReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /** Reads {@code length} bytes from {@code offset}. The array is not copied and must not change while it is read. */
    public BinaryReader(byte[] bytes, int offset, int length) {
        if (offset < 0 || length < 0 || offset > bytes.length - length) {
            throw new IndexOutOfBoundsException(
                    "cannot read " + length + " bytes at offset " + offset + " of an array of length " + bytes.length);
        }
        this.bytes = bytes;
        this.position = offset;
        this.end = offset + length;
    }

    /** Registers a listener that receives each byte array read from now on, with its offset in the input. */
    public BinaryReader withArrayListener(ObjIntConsumer<byte[]> listener) {
        arrays = listener;
        return this;
    }

    /**
     * Consumes the next int only if it equals {@code expected}.
     *
     * @return whether it was consumed
     */
    public boolean skipInt(int expected) {
        boolean found = readInt() == expected;
        position -= found ? 0 : Integer.BYTES;
        return found;
    }

    public int readByte() {
        require(1);
        return bytes[position++] & 0xff;
    }

    public boolean readBoolean() {
        int value = readByte();
        if (value > 1) {
            throw new MalformedBytesException("an encoded boolean must be 0 or 1, not " + value);
        }
        return value == 1;
    }

    public int readInt() {
        require(4);
        int value = (int) BigEndian.INT.get(bytes, position);
        position += 4;
        return value;
    }

    public long readLong() {
        require(8);
        long value = (long) BigEndian.LONG.get(bytes, position);
        position += 8;
        return value;
    }

    /**
     * Reads a long, which must not be negative.
     *
     * @param what the name of the value in the error message, such as "a zxid"
     */
    public long readNonNegative(String what) {
        long value = readLong();
        if (value < 0) {
            throw new MalformedBytesException(what + " must not be negative: " + value);
        }
        return value;
    }

    /** Reads a length-prefixed byte array, which may be null. */
    public byte @Nullable [] readNullableBytes() {
        int length = readInt();
        if (length == -1) {
            return null;
        }
        return readRaw(length);
    }

    /** Reads a length-prefixed byte array, which must not be null. */
    public byte[] readBytes() {
        return readRaw(readInt());
    }

    /** Reads exactly {@code length} bytes, without a length prefix. */
    public byte[] readRaw(int length) {
        require(length);
        byte[] value = Arrays.copyOfRange(bytes, position, position + length);
        if (arrays != null) {
            arrays.accept(value, position);
        }
        position += length;
        return value;
    }

    public void skip(int length) {
        require(length);
        position += length;
    }

    public @Nullable String readNullableString() {
        int length = readInt();
        return length == -1 ? null : utf8(length);
    }

    public String readString() {
        return utf8(readInt());
    }

    /**
     * Reads an element count, and checks that the remaining input can hold that many elements of at least
     * {@code bytesEach} bytes.
     */
    public int readCount(int bytesEach) {
        int count = readInt();
        if (count < 0 || (long) count * bytesEach > remaining()) {
            throw new MalformedBytesException("invalid element count " + count
                    + ": it is negative or too large for the " + remaining() + " bytes left in the input");
        }
        return count;
    }

    public int position() {
        return position;
    }

    public int remaining() {
        return end - position;
    }

    /** Hashes the remaining bytes without consuming them. */
    public int hashOfRemaining() {
        int hash = 1;
        for (int i = position; i < end; i++) {
            hash = 31 * hash + bytes[i];
        }
        return hash;
    }

    /** Whether the remaining bytes equal {@code expected}. Does not consume them. */
    public boolean remainingEquals(byte[] expected) {
        return Arrays.equals(bytes, position, end, expected, 0, expected.length);
    }

    /** Throws if any bytes remain. */
    public void requireEnd() {
        if (remaining() != 0) {
            throw new MalformedBytesException(remaining() + " unexpected bytes after the end of the encoded data");
        }
    }

    private String utf8(int length) {
        require(length);
        String value = new String(bytes, position, length, StandardCharsets.UTF_8);
        if (value.indexOf(REPLACEMENT) >= 0) {
            requireUtf8(value, length);
        }
        position += length;
        return value;
    }

    /** Rejects invalid UTF-8. Java would decode it to U+FFFD, so different inputs would yield the same string. */
    private void requireUtf8(String value, int length) {
        byte[] again = value.getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(again, 0, again.length, bytes, position, position + length)) {
            throw new MalformedBytesException("an encoded string is not valid UTF-8");
        }
    }

    private void require(int length) {
        if (length < 0 || length > remaining()) {
            throw new MalformedBytesException("wanted " + length + " bytes, " + remaining() + " are left");
        }
    }
}
