package io.fluxkeeper.core.state;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.MemoryBudgets;
import java.util.Set;

/**
 * The facts about a peer's own state that it needs while it receives a snapshot.
 *
 * @param lastChange the zxid of the last change. The snapshot's change log is searched for it, to check that the
 *     snapshot continues this peer's history
 * @param recentPaths the znodes to compare instead, if that change log begins too late
 * @param freeBytes the heap that the snapshot's tree may take beside this peer's. A larger tree is only verified
 */
public record LocalState(Zxid lastChange, Set<String> recentPaths, long freeBytes) {
    /** For loading a whole state when there is no other. */
    public static final LocalState NONE = new LocalState(Zxid.ZERO, Set.of(), Long.MAX_VALUE);

    public static LocalState of(StateMachine own) {
        return new LocalState(
                own.changes().last(),
                own.changes().recentPaths(),
                MemoryBudgets.ofThisJvm().tree() - own.treeBytes() - own.tree().cacheBytes());
    }

    public LocalState withFreeBytes(long bytes) {
        return new LocalState(lastChange, recentPaths, bytes);
    }
}
