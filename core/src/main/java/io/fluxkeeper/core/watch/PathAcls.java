package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.tree.Ancestry;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The ACLs of a znode and its ancestors. The ACLs are collected once and then checked for each watcher. All these
 * znodes lie on one path, so the length of a znode's path is enough to identify it.
 */
final class PathAcls {
    /** The result of {@link #firstDenied} if no znode denies access. It is greater than any path length. */
    static final int NONE = Integer.MAX_VALUE;

    private static final PathAcls EMPTY = new PathAcls();

    private record Entry(List<Acl> acl, int pathLength) {}

    private final List<Entry> entries = new ArrayList<>(0);

    /** The path length of the deepest znode whose ACL history is incomplete; 0 if there is no such znode. */
    private int unknown;

    private PathAcls() {}

    /** Whether any path has or had an ACL. If not, a stream only needs to check the ACL in the change itself. */
    static boolean exist(ZnodeTree tree, AclHistory history) {
        return tree.hasAcls() || !history.isEmpty();
    }

    static PathAcls current(ZnodeTree tree, String path) {
        if (!tree.hasAcls()) {
            return EMPTY;
        }
        PathAcls acls = new PathAcls();
        Ancestry.forEachAcl(tree, path, acls::add);
        return acls;
    }

    /** Collects every ACL that has applied along the path from the change until now. */
    static PathAcls since(Change change, ZnodeTree tree, AclHistory history) {
        if (!exist(tree, history)) {
            return EMPTY;
        }
        PathAcls acls = new PathAcls();
        Ancestry.forEachAcl(tree, change.path().value(), acls::add);
        history.addLaterAcls(change, acls);
        List<Acl> ofParent = change.type() == ChangeType.DELETED ? change.otherAcl() : null;
        if (ofParent != null) {
            acls.add(ofParent, Math.max(1, change.path().value().lastIndexOf('/')));
        }
        return acls;
    }

    void add(List<Acl> acl, int pathLength) {
        entries.add(new Entry(acl, pathLength));
    }

    void markIncompleteAt(int pathLength) {
        unknown = Math.max(unknown, pathLength);
    }

    /**
     * Whether all past ACLs are known for the znodes on this path, ignoring znodes whose paths are shorter than
     * {@code fromLength}. False if the {@link AclHistory} may have evicted some of those ACLs.
     */
    boolean isComplete(int fromLength) {
        return unknown < fromLength;
    }

    /**
     * Finds the topmost znode on the path whose ACL denies access, ignoring znodes whose paths are shorter than
     * {@code fromLength}. Returns the length of that znode's path, or {@link #NONE} if no ACL denies access.
     */
    int firstDenied(int fromLength, Predicate<List<Acl>> allows) {
        int first = NONE;
        for (Entry entry : entries) {
            if (entry.pathLength >= fromLength && entry.pathLength < first && !allows.test(entry.acl)) {
                first = entry.pathLength;
            }
        }
        return first;
    }
}
