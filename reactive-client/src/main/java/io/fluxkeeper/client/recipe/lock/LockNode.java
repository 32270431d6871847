package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * One acquisition's entry in the wait queue of one lock path.
 *
 * @param directory the czxid of the lock directory
 * @param names the znodes in order: one for a lock, or one per permit
 * @param twins extra znodes for Curator, usually none; see {@link LockNodeName#twinPrefixes}
 */
record LockNode(RecipeRequest.Target part, Zxid directory, List<LockNodeName> names, List<ZnodePath> twins) {
    /** Whether Curator sorts this node before all Curator nodes, regardless of sequence numbers. */
    boolean sortsFirstForCurator() {
        return twins.isEmpty() && part.kind() != LockKind.PERMIT;
    }

    LockNodeName first() {
        return names.get(0);
    }

    LockNodeName last() {
        return names.get(names.size() - 1);
    }

    ZnodePath pathOf(LockNodeName nodeName) {
        return part.path().child(nodeName.name());
    }
}
