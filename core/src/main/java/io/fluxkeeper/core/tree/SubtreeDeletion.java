package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * Deletes subtrees bottom-up, within the limits of one transaction. An unbounded deletion would block all other
 * requests, and the change log would have to keep every one of its changes.
 */
final class SubtreeDeletion {
    /** The limit on deleted data that is on the heap. Values below the size of a blob never reach it. */
    private static final int HELD_BYTES_MAX = 4 << 20;

    private final TreePlan plan;
    private final boolean boundsData;
    private final PlannedSubtrees subtrees;
    private int znodes;
    private int characters;
    private long heldBytes;

    /** How many of the deleted znodes the writer is allowed to know about. */
    private int visibleCount;

    /** One instance serves all subtree deletions of a transaction. */
    SubtreeDeletion(ZnodeTree tree, TreePlan plan, boolean boundsData) {
        this.plan = plan;
        this.boundsData = boundsData;
        this.subtrees = new PlannedSubtrees(tree.scans(), plan);
    }

    /**
     * Plans to delete as much of the subtree as the transaction's limits allow.
     *
     * @return the result; null if the writer lacks permission to delete a znode in that part of the subtree
     */
    OperationResult.@Nullable SubtreeDeleted delete(Operation.DeleteSubtree delete) {
        PlannedSubtrees.Walk walk = subtrees.walk(delete.path());
        int before = visibleCount;
        String allowed = null;
        boolean listed = false;
        for (ZnodePath next = walk.next(); next != null; next = walk.next()) {
            String path = next.value();
            if (!fitsInTransaction(path) || boundsData && !delete.whole() && heldBytes >= HELD_BYTES_MAX) {
                return new OperationResult.SubtreeDeleted(visibleCount - before, true);
            }
            Znode znode = plan.get(path);
            String parentPath = ZnodeTree.parentOf(path);
            Znode parent = plan.get(parentPath);
            if (znode == null || parent == null) {
                throw new IllegalStateException(path + " or its parent is missing during a subtree deletion");
            }
            boolean sameParent = parentPath.equals(allowed);
            boolean checked = sameParent && !QuotaPaths.isLimits(path);
            if (!checked && plan.checkAccess(delete, path, parentPath, parent.acl()) != null
                    || plan.checkDeletion(path, znode) != null) {
                return null;
            }
            listed = sameParent ? listed : plan.mayRead(parent);
            allowed = parentPath;
            plan.delete(next, znode);
            znodes++;
            visibleCount += listed || path.equals(delete.path().value()) ? 1 : 0;
            characters += path.length();
            heldBytes += znode.heldBytes();
        }
        return new OperationResult.SubtreeDeleted(visibleCount - before, false);
    }

    /**
     * Whether the transaction's limits allow deleting this znode too. The first znode is always allowed, so that every
     * transaction makes progress.
     */
    private boolean fitsInTransaction(String path) {
        return znodes == 0
                || znodes < Operation.DeleteSubtree.ZNODES_MAX
                        && characters + path.length() <= Operation.DeleteSubtree.CHARACTERS_MAX;
    }
}
