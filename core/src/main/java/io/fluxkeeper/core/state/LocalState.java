package io.fluxkeeper.core.state;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.MemoryBudgets;
import java.util.Set;

/**
 * A summary of this peer's current state, used while it receives a snapshot.
 *
 * @param lastChange the zxid of this peer's last change. The loader looks for this zxid in the snapshot's change log,
 *     to check that the snapshot continues this peer's history
 * @param recentPaths the paths that this peer changed recently. These znodes are compared with the snapshot if its
 *     change log starts after {@code lastChange}
 * @param freeBytes the heap available for the snapshot's tree while this peer's tree is still loaded. A larger tree is
 *     verified but not kept in memory
 */
public record LocalState(Zxid lastChange, Set<String> recentPaths, long freeBytes) {
    /** Used when no state is loaded yet, so there is no history to compare with and no heap limit. */
    public static final LocalState NONE = new LocalState(Zxid.ZERO, Set.of(), Long.MAX_VALUE);

    public static LocalState of(StateMachine own) {
        MemoryBudgets budgets = MemoryBudgets.ofThisJvm();
        long loan = budgets.sessionLoan(own.sessionCount(), own.treeBytes());
        return new LocalState(
                own.changes().last(),
                own.changes().recentPaths(),
                budgets.tree() - own.treeBytes() - loan - own.tree().cacheBytes());
    }

    public LocalState withFreeBytes(long bytes) {
        return new LocalState(lastChange, recentPaths, bytes);
    }
}
