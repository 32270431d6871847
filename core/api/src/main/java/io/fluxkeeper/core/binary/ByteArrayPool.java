package io.fluxkeeper.core.binary;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;

/**
 * A pool of large byte arrays. Without reuse, a generational garbage collector would copy each array several times
 * during its few seconds of life, and then promote it to the old generation.
 *
 * <p>The pool never holds more arrays than were in use at once. It holds them through a soft reference, so the
 * collector can free them under memory pressure. Not thread-safe.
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
