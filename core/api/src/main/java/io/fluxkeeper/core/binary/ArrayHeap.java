package io.fluxkeeper.core.binary;

/** What a byte array takes of the heap, about: counted and not measured, so that it is the same at every peer. */
public final class ArrayHeap {
    /** G1 gives arrays of half a region regions of their own; the smallest regions are of 1 MiB. */
    private static final int REGION_BYTES = 1 << 20;

    private ArrayHeap() {}

    public static long bytes(long length) {
        return hasRegions(length) ? (length / REGION_BYTES + 1) * REGION_BYTES : length;
    }

    /** Whether it has regions of its own: then one byte too many can cost another one. */
    static boolean hasRegions(long length) {
        return length >= REGION_BYTES / 2;
    }
}
