package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of {@link Pages}: sorted records in one byte array. A record consists of three varints (the length of the
 * prefix that its key shares with the previous key, the length of the remaining suffix, and the length of the value),
 * the suffix and the value. For the first record, the previous key is {@link #low}.
 */
final class Page {
    /** No key in this page is lower, and every key in the previous page is. */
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

    /** Returns an unlinked page with the current records, which later changes to this page do not affect. */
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
     * @param capacityMin the smallest array to allocate, if the current one has the wrong size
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

    /** Drops everything from the offset on, and frees the unused capacity. */
    void truncate(int offset) {
        bytes = Arrays.copyOf(bytes, offset);
        length = offset;
    }

    static void writeHeader(BinaryWriter out, int shared, int suffixLength, int valueLength) {
        Varint.write(out, shared);
        Varint.write(out, suffixLength);
        Varint.write(out, valueLength);
    }
}
