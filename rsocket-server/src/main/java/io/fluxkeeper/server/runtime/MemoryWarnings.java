package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.memory.MemoryBudgets;
import java.util.ArrayList;
import java.util.List;

/** Warns the operator at startup if the heap or the tree's size limit is too small. */
final class MemoryWarnings {
    /**
     * The reported heap size below which the peer warns. It is a little under the minimum heap, because some garbage
     * collectors subtract a survivor space from {@code -Xmx}.
     */
    private static final long REPORTED_HEAP_MIN = MemoryBudgets.HEAP_MIN / 8 * 7;

    private MemoryWarnings() {}

    /** @param treeBytesMax the tree's size limit, or 0 for no limit */
    static List<String> of(long treeBytes, long treeBytesMax) {
        List<String> warnings = new ArrayList<>();
        long heap = MemoryBudgets.ofThisJvm().heap();
        if (heap < REPORTED_HEAP_MIN) {
            warnings.add("the heap (" + (heap >> 20) + " MiB) is too small and may run out under client load; give"
                    + " the peer at least -Xmx"
                    + (MemoryBudgets.HEAP_MIN >> 20) + "m");
        }
        if (treeBytesMax > 0 && treeBytes > treeBytesMax) {
            warnings.add("the tree takes " + treeBytes + " bytes, more than its limit of " + treeBytesMax
                    + ", so writes that grow it fail with TREE_FULL: delete znodes, or raise the heap or"
                    + " replica.treeBytesMax");
        }
        return warnings;
    }
}
