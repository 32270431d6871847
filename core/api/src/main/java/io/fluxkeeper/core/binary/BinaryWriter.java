package io.fluxkeeper.core.binary;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Appends values to a growing byte array, for {@link BinaryReader} to read. Not thread-safe. */
public final class BinaryWriter {
    /**
     * The maximum spare capacity to add when the array grows for a large value. Without spare capacity, writing even a
     * small field after the value would double the large array.
     */
    private static final int HEADROOM_BYTES_MAX = 4 << 10;

    /**
     * Sets the threshold for a large value: at least 1/4 of the array's size. For a large value, the array grows only
     * as much as needed, because doubling would waste space.
     */
    private static final int LARGE_SHARE = 4;

    private static final int LARGE_BYTES_MIN = 4 << 10;

    private byte[] bytes;
    private int size;

    public BinaryWriter() {
        this(256);
    }

    /** @param capacity the initial capacity in bytes */
    public BinaryWriter(int capacity) {
        this(new byte[Math.max(16, capacity)]);
    }

    /**
     * @param buffer the initial buffer. The writer owns this array from now on, and switches to a larger copy when the
     *     array is full
     */
    public BinaryWriter(byte[] buffer) {
        bytes = buffer;
    }

    public BinaryWriter writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public BinaryWriter writeBoolean(boolean value) {
        return writeByte(value ? 1 : 0);
    }

    public BinaryWriter writeInt(int value) {
        reserve(4);
        BigEndian.INT.set(bytes, size, value);
        size += 4;
        return this;
    }

    public BinaryWriter writeLong(long value) {
        reserve(8);
        BigEndian.LONG.set(bytes, size, value);
        size += 8;
        return this;
    }

    /** Writes a length-prefixed byte array. Null is written as length -1. */
    public BinaryWriter writeBytes(byte @Nullable [] value) {
        if (value == null) {
            return writeInt(-1);
        }
        writeInt(value.length);
        return writeRaw(value, 0, value.length);
    }

    /** Writes bytes without a length prefix. */
    public BinaryWriter writeRaw(byte[] value, int offset, int length) {
        reserve(length);
        System.arraycopy(value, offset, bytes, size, length);
        size += length;
        return this;
    }

    /** Writes a length-prefixed UTF-8 string. Null is written as length -1. */
    public BinaryWriter writeString(@Nullable String value) {
        return writeBytes(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the length of the text in UTF-8 bytes. */
    public static int utf8Length(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return bytes;
    }

    /** Overwrites an int that was written earlier. Use this to fill in a length prefix after writing the content. */
    public void setInt(int position, int value) {
        if (position < 0 || position + 4 > size) {
            throw new IndexOutOfBoundsException(
                    "cannot overwrite an int at offset " + position + ": only " + size + " bytes have been written");
        }
        BigEndian.INT.set(bytes, position, value);
    }

    /** The number of bytes written so far. */
    public int size() {
        return size;
    }

    /** Discards the first {@code count} bytes and moves the rest to the front. */
    public void removeFirst(int count) {
        System.arraycopy(bytes, count, bytes, 0, size - count);
        size -= count;
    }

    /** Discards the content and keeps the buffer. */
    public void clear() {
        size = 0;
    }

    /** Like {@link #clear}, but also shrinks the buffer, so that one large value does not pin its memory forever. */
    public void clear(int capacityMax) {
        size = 0;
        if (bytes.length > capacityMax) {
            bytes = new byte[capacityMax];
        }
    }

    /** Returns the backing array without copying. Its first {@link #size()} bytes are valid until the next write. */
    public byte[] array() {
        return bytes;
    }

    /** Returns a copy of the written bytes. */
    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Returns the written bytes, without a copy if they fill the backing array. The writer must not be used afterwards. */
    public byte[] finish() {
        return size == bytes.length ? bytes : toByteArray();
    }

    private void reserve(int more) {
        if (size + more > bytes.length) {
            int needed = size + more + Math.min(more / 8, HEADROOM_BYTES_MAX);
            boolean large = more >= Math.max(LARGE_BYTES_MIN, bytes.length / LARGE_SHARE);
            bytes = Arrays.copyOf(bytes, large ? needed : Math.max(bytes.length * 2, needed));
        }
    }
}
