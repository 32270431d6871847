package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.Acl;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the znodes that exist along a path, even if the full path does not exist. It uses a binary search and parent
 * links, so a deep path does not cost one map lookup per level.
 */
public final class Ancestry {
    private Ancestry() {}

    /**
     * Visits the znode at the path and its ancestors, the deepest first, skipping those without an ACL. The visitor
     * receives each znode's ACL and the length of that znode's path.
     */
    public static void forEachAcl(ZnodeTree tree, String path, ObjIntConsumer<List<Acl>> visitor) {
        for (ZnodeEntry at = deepest(tree, path); at != null; at = tree.parentOf(at)) {
            List<Acl> acl = at.znode.acl();
            if (acl != null) {
                visitor.accept(acl, at.path.length());
            }
        }
    }

    /** Returns the shortest prefix of the path that does not exist, or the path itself if it exists. */
    public static String firstMissing(ZnodeTree tree, String path) {
        ZnodeEntry deepest = deepest(tree, path);
        int end = deepest == null ? -1 : path.indexOf('/', deepest.path.length() + 1);
        return end < 0 ? path : path.substring(0, end);
    }

    /** Returns the deepest existing entry on the path. All ancestors of a znode exist, so a binary search finds it. */
    static @Nullable ZnodeEntry deepest(ZnodeTree tree, String path) {
        ZnodeEntry exact = tree.entry(path);
        if (exact != null) {
            return exact;
        }
        ZnodeEntry found = tree.entry("/");
        int low = 1;
        int high = path.length() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int slash = path.lastIndexOf('/', middle);
            if (slash < low) {
                low = middle + 1;
                continue;
            }
            ZnodeEntry entry = tree.entry(path.substring(0, slash));
            if (entry == null) {
                high = slash - 1;
            } else {
                found = entry;
                low = middle + 1;
            }
        }
        return found;
    }
}
