package io.fluxkeeper.core.binary;

import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of strings in the encoding of {@link BinaryWriter#writeString}. ZooKeeper's protocol encodes
 * strings in the same way, so the encoders of both protocols copy {@link #array} and create no strings.
 */
public final class EncodedStrings extends AbstractList<String> implements RandomAccess {
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private final byte[] bytes;
    private final int byteCount;
    private final int size;
    private final long characters;

    /** The offset of each string's length prefix; null until a string is needed. */
    private volatile int @Nullable [] offsets;

    /** @param written holds exactly {@code size} strings, and must not be used afterwards */
    public EncodedStrings(BinaryWriter written, int size) {
        this.byteCount = written.size();
        // Trim an array that is mostly unused, because memory budgets count only the strings.
        this.bytes = byteCount < written.array().length / 2 ? written.toByteArray() : written.array();
        this.size = size;
        this.characters = isAscii(bytes, byteCount) ? byteCount - (long) Integer.BYTES * size : countCharacters();
    }

    /** Returns the backing array, whose first {@link #byteCount} bytes are the strings. It must not be changed. */
    public byte[] array() {
        return bytes;
    }

    public int byteCount() {
        return byteCount;
    }

    /** The heap of the arrays, including the index that {@link #get} builds. */
    public long heapBytesMax() {
        return bytes.length + (long) Integer.BYTES * size;
    }

    /** The sum of {@link String#length} over all strings. */
    public long characters() {
        return characters;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public String get(int index) {
        int offset = offsets()[Objects.checkIndex(index, size)];
        return new String(bytes, offset + Integer.BYTES, lengthAt(offset), StandardCharsets.UTF_8);
    }

    private int[] offsets() {
        int[] known = offsets;
        if (known == null) {
            known = new int[size];
            for (int i = 1; i < size; i++) {
                known[i] = known[i - 1] + Integer.BYTES + lengthAt(known[i - 1]);
            }
            offsets = known;
        }
        return known;
    }

    private int lengthAt(int offset) {
        return (int) BigEndian.INT.get(bytes, offset);
    }

    private static boolean isAscii(byte[] bytes, int length) {
        long bits = 0;
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            bits |= (long) BigEndian.LONG.get(bytes, at);
        }
        for (; at < length; at++) {
            bits |= bytes[at];
        }
        return (bits & HIGH_BITS) == 0;
    }

    private long countCharacters() {
        long count = 0;
        for (int at = 0; at < byteCount; ) {
            int end = at + Integer.BYTES + lengthAt(at);
            for (at += Integer.BYTES; at < end; at++) {
                // A continuation byte starts no character, and a sequence of four bytes is a surrogate pair.
                count += (bytes[at] & 0xc0) == 0x80 ? 0 : (bytes[at] & 0xf8) == 0xf0 ? 2 : 1;
            }
        }
        return count;
    }
}
