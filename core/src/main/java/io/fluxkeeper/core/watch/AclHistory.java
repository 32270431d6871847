package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.tree.AncestorGuard;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.PathTrie;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An index of the ACLs that paths had in the past. A stream needs them to decide whether its client may see an old
 * change. Without the index, each such check would have to read the change log to its end. The index is derived from
 * the change log and is not replicated state.
 *
 * <p>Two kinds of change are indexed: an ACL change records the old and the new ACL, and a delete records the parent's
 * ACL. No other records are needed: an ancestor can lose its ACL only through an ACL change or by being deleted, and
 * before it is deleted, the deletion of its child has recorded that ACL. For any past change, these records and the
 * current tree therefore give every ACL that the changed znode and its ancestors have had since then.
 *
 * <p>The index is bounded. If a query needs evicted entries, the result is marked incomplete, and the stream sends the
 * current state instead.
 */
final class AclHistory {
    static final long BYTES_MAX = MemoryBudgets.ACL_HISTORY;
    static final int ACLS_PER_PATH_MAX = 16;

    private static final int PATH_BYTES = 400;
    private static final int ACL_BYTES = 128;
    private static final int ACL_ENTRY_BYTES = 160;

    /**
     * An ACL that a path has had. {@code last} is the latest log position at which the ACL is known to have applied.
     */
    private record Use(List<Acl> acl, ChangePosition last) {}

    private static final class PathEntry {
        final String path;

        /** The distinct ACLs that this path has had, oldest first. */
        final List<Use> uses = new ArrayList<>(2);

        ChangePosition completeFrom = ChangePosition.after(Zxid.ZERO);

        /** The last transaction that gave an ACL to the path while it had none. */
        Zxid openUntil = Zxid.ZERO;

        PathEntry(String path) {
            this.path = path;
        }
    }

    private final PathTrie<PathEntry> byPath = new PathTrie<>();
    private final Set<PathEntry> oldestFirst = new LinkedHashSet<>();
    private ChangePosition completeFrom = ChangePosition.after(Zxid.ZERO);
    private long bytes;

    /** Whether no ACL has ever been recorded. */
    boolean isEmpty() {
        return oldestFirst.isEmpty() && completeFrom.zxid().equals(Zxid.ZERO);
    }

    /** Whether {@link #record} needs changes of this type. */
    static boolean records(ChangeType type) {
        return type == ChangeType.ACL_CHANGED || type == ChangeType.DELETED;
    }

    /** Adds the ACLs of an ACL change or a delete to the index. Changes must be recorded in log order. */
    void record(Change change) {
        if (change.type() == ChangeType.ACL_CHANGED) {
            record(change.path(), change.otherAcl(), change);
            record(change.path(), change.acl(), change);
        } else if (change.type() == ChangeType.DELETED && change.otherAcl() != null) {
            record(change.path().parent(), change.otherAcl(), change);
        }
    }

    private void record(@Nullable ZnodePath path, @Nullable List<Acl> acl, Change change) {
        if (path == null || acl == null) {
            return;
        }
        PathEntry entry = byPath.get(path.value());
        if (entry == null) {
            entry = new PathEntry(path.value());
            byPath.put(entry.path, entry);
            bytes += bytesOf(entry.path);
        }
        oldestFirst.remove(entry);
        oldestFirst.add(entry);
        if (change.type() == ChangeType.ACL_CHANGED && change.otherAcl() == null) {
            entry.openUntil = change.zxid();
        }
        if (!entry.uses.removeIf(use -> use.acl.equals(acl))) {
            bytes += bytesOf(acl);
        }
        entry.uses.add(new Use(acl, positionOf(change)));
        if (entry.uses.size() > ACLS_PER_PATH_MAX) {
            Use dropped = entry.uses.remove(0);
            entry.completeFrom = dropped.last;
            bytes -= bytesOf(dropped.acl);
        }
        while (bytes > BYTES_MAX) {
            drop(oldestFirst.iterator().next());
        }
    }

    private void drop(PathEntry entry) {
        oldestFirst.remove(entry);
        byPath.remove(entry.path);
        bytes -= bytesOf(entry.path);
        for (Use use : entry.uses) {
            bytes -= bytesOf(use.acl);
            completeFrom = use.last;
        }
    }

    /** Adds to {@code into} the ACLs that the changed znode and its ancestors have had since the change. */
    void addLaterAcls(Change change, PathAcls into) {
        ChangePosition since = positionOf(change);
        if (completeFrom.compareTo(since) > 0) {
            into.markIncompleteAt(change.path().value().length());
        }
        byPath.forEachAlong(change.path().value(), (entry, pathLength) -> {
            if (entry.completeFrom.compareTo(since) > 0) {
                into.markIncompleteAt(pathLength);
            }
            for (Use use : entry.uses) {
                if (use.last.compareTo(since) > 0) {
                    into.add(use.acl, pathLength);
                }
            }
        });
    }

    /** Applies the {@link AncestorGuard} to a logged change. A delete has no data to hide. */
    boolean isHiddenFromAbove(Change change, boolean unprotected, ZnodeTree tree, AclFilter filter) {
        Stat stat = change.stat();
        return stat != null
                && change.type() != ChangeType.DELETED
                && new AncestorGuard(unprotected, path -> hasAllowedSince(change, path, filter::allows))
                        .isHidden(tree, change.path().value(), stat.czxid(), ancestor -> filter.allows(ancestor.acl()));
    }

    /** Whether a path has been open, or has had an ACL that passes the test, at some time after the change. */
    private boolean hasAllowedSince(Change change, String path, Predicate<List<Acl>> allows) {
        PathEntry entry = byPath.get(path);
        return entry != null
                && (entry.openUntil.isAfter(change.zxid())
                        || entry.uses.stream()
                                .anyMatch(use -> use.last.compareTo(positionOf(change)) > 0 && allows.test(use.acl)));
    }

    private static ChangePosition positionOf(Change change) {
        return new ChangePosition(change.zxid(), change.ordinal());
    }

    /**
     * Estimates the heap for one indexed path. The string counts twice, because the entry and the trie each hold it.
     */
    private static long bytesOf(String path) {
        return PATH_BYTES + 2 * WatchBudget.bytesOf(path);
    }

    private static long bytesOf(List<Acl> acl) {
        long size = ACL_BYTES;
        for (Acl entry : acl) {
            size += ACL_ENTRY_BYTES + WatchBudget.bytesOf(entry.identity().id());
        }
        return size;
    }
}
