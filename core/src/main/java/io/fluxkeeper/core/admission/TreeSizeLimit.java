package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.TreeGrowth;
import io.fluxkeeper.core.znode.AccessRules;
import org.jspecify.annotations.Nullable;

/**
 * The leader's hard limit on the tree's size: {@code treeBytesMax} plus the reserve. The leader checks writes again
 * because a follower may admit too much if it lags behind or has a larger heap.
 */
public final class TreeSizeLimit {
    /** The limit on the tree's heap size; 0 for no limit. */
    private final long bytesMax;

    private final long withReserve;

    public TreeSizeLimit(long bytesMax) {
        this.bytesMax = bytesMax;
        this.withReserve = bytesMax + MemoryBudgets.treeReserve(bytesMax);
    }

    /** Why the transaction must be rejected; null if it may be proposed. */
    public @Nullable String violation(EncodedTransaction encoded, StateMachine state) {
        if (bytesMax == 0 || state.treeBytes() < withReserve) {
            return null;
        }
        Transaction.Body body;
        try {
            body = encoded.decode().body();
        } catch (MalformedBytesException refusedByExecution) {
            return null;
        }
        TreeGrowth growth = new TreeGrowth(state.tree(), 0, 0).add(body.operations());
        return TreeBudget.isAlwaysAllowed(growth, AccessRules.isSuper(body.identities()))
                ? null
                : message(state.treeBytes(), bytesMax);
    }

    static String message(long treeBytes, long bytesMax) {
        return "The tree has no room for this write: the tree already takes " + treeBytes
                + " of its " + bytesMax + " bytes of heap (replica.treeBytesMax)"
                + ". Delete znodes, or raise that limit or the heap at every peer";
    }
}
