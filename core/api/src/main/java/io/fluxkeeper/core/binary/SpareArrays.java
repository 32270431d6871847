package io.fluxkeeper.core.binary;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;

/**
 * Large arrays that are used again. What lives for some seconds and is garbage then costs a generational collector the
 * most: it is copied, more than once, and the old generation fills with it. There are never more than were in use at
 * once, and they are held softly: a heap that gets tight has them back. Not for several threads.
 */
public final class SpareArrays {
    private SoftReference<ArrayDeque<byte[]>> spare = new SoftReference<>(new ArrayDeque<>());

    /** One of that length, or up to half as much longer; what is in it is void. */
    public byte[] take(int length) {
        ArrayDeque<byte[]> arrays = spare.get();
        byte[] last = arrays == null ? null : arrays.pollLast();
        if (last != null && last.length >= length && last.length - length <= length / 2) {
            return last;
        }
        int room = ArrayHeap.hasRegions(length) ? 0 : length / 8; // the next one may be a little longer
        return new byte[length + room];
    }

    /** Nobody reads the array any more. */
    public void giveBack(byte[] array) {
        ArrayDeque<byte[]> arrays = spare.get();
        if (arrays == null) {
            arrays = new ArrayDeque<>();
            spare = new SoftReference<>(arrays);
        }
        arrays.addLast(array);
    }
}
