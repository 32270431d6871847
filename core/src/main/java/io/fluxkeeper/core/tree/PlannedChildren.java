package io.fluxkeeper.core.tree;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * An index that all subtree deletions of one transaction share. Without it, each deletion would scan the whole plan and
 * rebuild every path on its way down, which is quadratic in the size of the request.
 */
final class PlannedChildren {
    private final ZnodeTree tree;
    private final TreePlan plan;

    /** The child names that the transaction has created, by parent path. Some may have been deleted again. */
    private final Map<String, TreeSet<String>> created = new HashMap<>();

    private final Map<String, Map<String, String>> paths = new HashMap<>();

    private int indexed;

    PlannedChildren(ZnodeTree tree, TreePlan plan) {
        this.tree = tree;
        this.plan = plan;
    }

    /** Indexes the znodes that were planned since the last call. */
    void update() {
        indexed = plan.forEachNewPath(indexed, path -> {
            String parent = ZnodeTree.parentOf(path);
            String name = ZnodeTree.nameOf(path);
            created.computeIfAbsent(parent, none -> new TreeSet<>()).add(name);
            paths.computeIfAbsent(parent, none -> new HashMap<>()).put(name, path);
        });
    }

    NavigableSet<String> createdBelow(String parent) {
        TreeSet<String> names = created.get(parent);
        return names == null ? Collections.emptyNavigableSet() : names;
    }

    /** Returns the same string instance each time, so that lookups need not hash or compare the path again. */
    String pathOf(String parent, String name) {
        return paths.computeIfAbsent(parent, none -> new HashMap<>()).computeIfAbsent(name, none -> {
            String path = ZnodeTree.childOf(parent, name);
            ZnodeTree.Entry entry = tree.entry(path);
            return entry == null ? path : entry.path();
        });
    }
}
