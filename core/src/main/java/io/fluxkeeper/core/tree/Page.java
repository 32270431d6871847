package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of {@link Pages} that holds sorted records in one byte array. Each key omits the prefix that it shares with
 * the previous key; the first key is relative to {@link #low}.
 *
 * <p>A record starts with three varints: the lengths of the shared prefix, the key's suffix and the value. The suffix
 * and the value follow.
 */
final class Page {
    /**
     * A finished page keeps this fraction of its length free. A record grows by a few bytes when it is first
     * overwritten, and without the room, scattered writes would replace every page's array.
     */
    static final int GROWTH_DIVISOR = 16;

    /** The inclusive lower bound of this page's keys. All keys in the previous page are below this bound. */
    final byte[] low;

    byte[] bytes = new byte[0];
    int length;

    /** Whether a {@link SubtreeSnapshot} may share {@link #bytes}, so that the next change must copy the array. */
    boolean copyOnWrite;

    @Nullable Page previous;

    @Nullable Page next;

    Page(byte[] low) {
        this.low = low;
    }

    /**
     * Returns a copy-on-write copy of this page, without links to other pages. Later changes do not affect the copy.
     */
    Page snapshot() {
        copyOnWrite = true;
        Page copy = new Page(low);
        copy.bytes = bytes;
        copy.length = length;
        return copy;
    }

    boolean covers(byte[] key) {
        return Arrays.compareUnsigned(low, key) <= 0 && (next == null || Arrays.compareUnsigned(key, next.low) < 0);
    }

    /**
     * Replaces a range of the page with the bytes in the writer.
     *
     * @param capacityMin the minimum capacity if the page's array has to be reallocated
     */
    void splice(int from, int to, BinaryWriter replacement, int capacityMin) {
        int added = replacement.size();
        int newLength = length - (to - from) + added;
        byte[] target = bytes;
        if (copyOnWrite
                || newLength > bytes.length
                || bytes.length > Math.max(capacityMin, newLength + newLength / 4)) {
            target = new byte[Math.max(capacityMin, newLength + newLength / 8)];
            System.arraycopy(bytes, 0, target, 0, from);
        }
        System.arraycopy(bytes, to, target, from + added, length - to);
        System.arraycopy(replacement.array(), 0, target, from, added);
        bytes = target;
        copyOnWrite = false;
        length = newLength;
    }

    /** Drops everything from the offset on, and frees most of the unused capacity. */
    void truncate(int offset) {
        bytes = Arrays.copyOf(bytes, offset + offset / GROWTH_DIVISOR);
        length = offset;
    }

    static void writeHeader(BinaryWriter out, int shared, int suffixLength, int valueLength) {
        Varint.write(out, shared);
        Varint.write(out, suffixLength);
        Varint.write(out, valueLength);
    }
}
