package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.memory.MemoryBudgets;
import java.util.ArrayList;
import java.util.List;

/** Tells the operator at startup that the memory is too small, before clients notice. */
final class MemoryWarnings {
    /** Some collectors report less than {@code -Xmx}, because they leave out a survivor space. */
    private static final long REPORTED_HEAP_MIN = MemoryBudgets.HEAP_MIN / 8 * 7;

    private MemoryWarnings() {}

    /** @param treeBytesMax 0 for no limit */
    static List<String> of(long treeBytes, long treeBytesMax) {
        List<String> warnings = new ArrayList<>();
        long heap = MemoryBudgets.ofThisJvm().heap();
        if (heap < REPORTED_HEAP_MIN) {
            warnings.add("clients can exhaust a heap of " + (heap >> 20) + " MiB: give the peer at least -Xmx"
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
