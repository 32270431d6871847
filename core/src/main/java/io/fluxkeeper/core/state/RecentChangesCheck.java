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
 * Checks whether a snapshot's tree could have evolved from this peer's tree. Changes are applied in order, so a
 * snapshot that lacks any of this peer's changes also lacks the latest ones. It is therefore enough to compare the
 * znodes that this peer changed recently. In the snapshot, each of these znodes must either be unchanged, or differ
 * only in ways that a later transaction could have caused.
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

    /**
     * Whether the snapshot passes the check.
     *
     * @param paths the paths changed by this peer's latest transactions
     */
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
     * Returns the znode's stat in the snapshot; null if the snapshot lacks the znode, or the znode was created after
     * this peer's last applied transaction.
     */
    private @Nullable Stat survivor(ZnodePath path) {
        Znode znode = fetched.get(path.value());
        return znode == null || znode.stat().czxid().isAfter(ownApplied) ? null : znode.stat();
    }

    /**
     * Whether the znode in the snapshot could be a later version of this peer's znode.
     *
     * @param childrenGone how many of the znode's children exist on this peer but not in the snapshot
     */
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
        // cversion counts child creates plus deletes, and numChildren is creates minus deletes. The growth of cversion
        // minus the growth of numChildren is therefore twice the number of deletes.
        int deletes = ((after.cversion() - before.cversion()) - (after.numChildren() - before.numChildren())) / 2;
        boolean childrenContinue = deletes >= childrenGone
                && (after.pzxid().isAfter(ownApplied) || after.pzxid().equals(before.pzxid()));
        return sameZnode && dataContinues && childrenContinue && after.aversion() - before.aversion() >= 0;
    }
}
