package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.admission.PathLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Describes the creates that ZooKeeper allowed but {@link PathLimits} will reject, with one line per subtree. */
final class PathWarnings {
    private static final String SHORTEST_CHILD = "/a";

    private final List<String> lines = new ArrayList<>();

    /** The reported paths and their descendants. */
    private final Set<String> covered = new HashSet<>();

    /** Checks a path. Its parent must have been checked before. */
    void check(String path, boolean ephemeral) {
        if (!covered.isEmpty() && covered.contains(ZooKeeperTree.parentOf(path))) {
            covered.add(path);
            return;
        }
        boolean leaf = ephemeral || QuotaPaths.limitedBy(path) != null || QuotaPaths.usedIn(path) != null;
        String violation = PathLimits.violation(path);
        String action = leaf ? "recreate " : "recreate or add children to ";
        if (violation == null && !leaf) {
            violation = PathLimits.violation(path + SHORTEST_CHILD);
            action = "add children to ";
        }
        if (violation != null) {
            covered.add(path);
            lines.add("clients cannot " + action + PathLimits.shown(path) + ": " + violation);
        }
    }

    List<String> lines() {
        return lines;
    }
}
