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
 * The ACLs along one path: those of a znode and of its ancestors, each of which is identified by the length of its path.
 * They are collected once and then checked for each watcher.
 */
final class PathAcls {
    /** No znode denies access; greater than any path length. */
    static final int NONE = Integer.MAX_VALUE;

    private static final PathAcls EMPTY = new PathAcls();

    private record Entry(List<Acl> acl, int pathLength) {}

    private final List<Entry> entries = new ArrayList<>(0);

    /** The longest path whose earlier ACLs are not all known; 0 for none. */
    private int unknown;

    private PathAcls() {}

    /** Whether any path has or had an ACL that a stream must check beside the one in a change. */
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

    /** All ACLs from the change until now. */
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

    void unknownAt(int pathLength) {
        unknown = Math.max(unknown, pathLength);
    }

    /** Whether all ACLs are known for the znodes whose paths have at least that length. */
    boolean isComplete(int fromLength) {
        return unknown < fromLength;
    }

    /** The length of the shortest path, of at least {@code fromLength}, with an ACL that denies; or {@link #NONE}. */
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
