package io.fluxkeeper.core.binary;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;

/**
 * A pool of large byte arrays. Objects that live for a few seconds are the most expensive for a generational collector:
 * they are copied repeatedly and fill the old generation. The pool never holds more arrays than were in use at once,
 * and holds them softly, so they are freed under memory pressure. Not thread-safe.
 */
public final class ByteArrayPool {
    private SoftReference<ArrayDeque<byte[]>> spare = new SoftReference<>(new ArrayDeque<>());

    /** Returns an array of at least {@code length} bytes and at most 50% more. Its content is undefined. */
    public byte[] acquire(int length) {
        ArrayDeque<byte[]> arrays = spare.get();
        byte[] last = arrays == null ? null : arrays.pollLast();
        if (last != null && last.length >= length && last.length - length <= length / 2) {
            return last;
        }
        int headroom = ArrayHeap.isHumongous(length) ? 0 : length / 8; // headroom makes reuse more likely
        return new byte[length + headroom];
    }

    /** Returns an array to the pool. It must no longer be in use. */
    public void release(byte[] array) {
        ArrayDeque<byte[]> arrays = spare.get();
        if (arrays == null) {
            arrays = new ArrayDeque<>();
            spare = new SoftReference<>(arrays);
        }
        arrays.addLast(array);
    }
}
