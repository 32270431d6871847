package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import java.util.function.Predicate;

/**
 * Decides whether an ancestor hides a deleted znode from a client. A recursive ACL change misses the znodes that were deleted earlier,
 * so their ancestors guard them, up to the nearest surviving one.
 *
 * @param unprotected whether the znode relies on its ancestors, so that any closed one hides it. Otherwise only one that has revoked
 *     the client's access does
 * @param wasReadable whether the client could read the ancestor with this path at some time since
 */
public record AncestorGuard(boolean unprotected, Predicate<String> wasReadable) {
    /** Whether an ancestor that has denied READ to the client hides the znode. */
    public boolean isHiddenBy(String closedAncestor) {
        return unprotected || wasReadable.test(closedAncestor);
    }

    /**
     * Whether a current ancestor hides the znode. False if the znode still exists.
     *
     * @param czxid the transaction that created the znode
     */
    public boolean isHidden(ZnodeTree tree, String path, Zxid czxid, Predicate<Znode> readable) {
        for (ZnodeEntry at = Ancestry.deepest(tree, path); at != null; at = tree.parentOf(at)) {
            if (at.path.length() < path.length() && !readable.test(at.znode) && isHiddenBy(at.path)) {
                return true;
            }
            if (at.znode.czxid <= czxid.value()) {
                break;
            }
        }
        return false;
    }
}
