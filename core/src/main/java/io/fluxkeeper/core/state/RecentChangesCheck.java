package io.fluxkeeper.core.state;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a snapshot's tree can be a descendant of this peer's tree. A history that lacks any of this peer's
 * changes lacks the latest ones, so only the znodes that they touched are compared. Each must be unchanged, or have a
 * stat that is explained by a later change.
 */
final class RecentChangesCheck {

    private final ZnodeTree own;
    private final Zxid ownApplied;
    private final ZnodeTree fetched;

    RecentChangesCheck(ZnodeTree own, Zxid ownApplied, ZnodeTree fetched) {
        this.own = own;
        this.ownApplied = ownApplied;
        this.fetched = fetched;
    }

    /** @param paths the paths changed by this peer's latest transactions */
    boolean passes(Set<String> paths) {
        Map<ZnodePath, Set<ZnodePath>> deletedByParent = new HashMap<>();
        for (String text : paths) {
            ZnodePath path = new ZnodePath(text);
            ZnodePath child = null;
            while (path != null && survivor(path) == null) {
                child = path;
                path = path.parent();
            }
            if (path == null) {
                return false;
            }
            Set<ZnodePath> deleted = deletedByParent.computeIfAbsent(path, parent -> new HashSet<>());
            if (child != null && own.get(child.value()) != null) {
                deleted.add(child);
            }
        }
        return !paths.isEmpty()
                && deletedByParent.entrySet().stream()
                        .allMatch(
                                each -> continues(each.getKey(), each.getValue().size()));
    }

    /**
     * The snapshot's stat for the path, if that znode is old enough that this peer must have it too; otherwise null.
     */
    private @Nullable Stat survivor(ZnodePath path) {
        Znode znode = fetched.get(path.value());
        return znode == null || znode.stat().czxid().isAfter(ownApplied) ? null : znode.stat();
    }

    /** @param childrenGone how many of the znode's children exist on this peer but not in the snapshot */
    private boolean continues(ZnodePath path, int childrenGone) {
        Znode znode = own.get(path.value());
        Stat after = survivor(path);
        if (znode == null || after == null) {
            return false;
        }
        Stat before = znode.stat();
        boolean sameZnode = after.czxid().equals(before.czxid()) && after.ctime() == before.ctime();
        boolean dataContinues = after.mzxid().isAfter(ownApplied)
                ? after.version() - before.version() > 0
                : after.mzxid().equals(before.mzxid()) && after.mtime() == before.mtime();
        // cversion counts creates and deletes, numChildren their difference.
        int deletes = ((after.cversion() - before.cversion()) - (after.numChildren() - before.numChildren())) / 2;
        boolean childrenContinue = deletes >= childrenGone
                && (after.pzxid().isAfter(ownApplied) || after.pzxid().equals(before.pzxid()));
        return sameZnode && dataContinues && childrenContinue && after.aversion() - before.aversion() >= 0;
    }
}
