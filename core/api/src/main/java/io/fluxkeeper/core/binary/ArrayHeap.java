package io.fluxkeeper.core.binary;

/** Estimates the heap used by a byte array. The estimate is computed, not measured, so all peers agree on it. */
public final class ArrayHeap {
    /** G1's minimum region size. An array of at least half a region is humongous and occupies whole regions. */
    private static final int REGION_BYTES = 1 << 20;

    private ArrayHeap() {}

    public static long bytes(long length) {
        return isHumongous(length) ? (length / REGION_BYTES + 1) * REGION_BYTES : length;
    }

    /**
     * Whether G1 treats an array of this length as humongous. Such an array occupies whole regions, so one extra byte
     * can cost another region.
     */
    static boolean isHumongous(long length) {
        return length >= REGION_BYTES / 2;
    }
}
