package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Walks subtrees in reverse path order, children before their parent, including the changes planned so far. All subtree
 * deletions of a transaction share one instance. Otherwise each would scan the whole plan and unpack every path again,
 * which is quadratic in the size of the request.
 */
final class PlannedSubtrees {
    private final TreeScans scans;
    private final TreePlan plan;

    /**
     * The paths that the plan creates and that are not in the tree yet. The plan may since have deleted some of them.
     */
    private final TreeSet<ZnodePath> created = new TreeSet<>();

    /** Caches the predecessor, in path order, of each visited path of the tree. */
    private final Map<String, String> predecessors = new HashMap<>();

    private int indexed;

    PlannedSubtrees(TreeScans scans, TreePlan plan) {
        this.scans = scans;
        this.plan = plan;
    }

    /**
     * Starts a walk over a subtree. During the walk, the only allowed change to the plan is deleting znodes that the
     * walk has already returned.
     *
     * @param top the top of the subtree; it must exist and must not be {@code /}
     */
    Walk walk(ZnodePath top) {
        indexed = plan.forEachNewPath(indexed, path -> created.add(new ZnodePath(path)));
        return new Walk(top);
    }

    /** A walk over one subtree that returns both its existing znodes and the znodes that the plan creates. */
    final class Walk {
        private final ZnodePath top;
        private @Nullable String nextInTree;
        private @Nullable ZnodePath nextCreated;

        private Walk(ZnodePath top) {
            this.top = top;
            // A space is the lowest valid character in a name, so top + ' ' is the first path after the subtree.
            nextCreated = created.lower(new ZnodePath(top.value() + ' '));
            nextInTree = scans.lastBefore(PathKeys.endOf(top.value()));
        }

        /** Returns the next path, or null at the end. The subtree's root comes last. */
        @Nullable ZnodePath next() {
            skipDeleted();
            ZnodePath inTree = isInSubtree(nextInTree) ? new ZnodePath(Objects.requireNonNull(nextInTree)) : null;
            ZnodePath planned = nextCreated != null && top.contains(nextCreated) ? nextCreated : null;
            if (planned != null && (inTree == null || planned.compareTo(inTree) > 0)) {
                nextCreated = created.lower(planned);
                return planned;
            }
            nextInTree = inTree == null ? null : predecessor(inTree.value());
            return inTree;
        }

        private void skipDeleted() {
            while (nextInTree != null && isInSubtree(nextInTree) && plan.get(nextInTree) == null) {
                nextInTree = predecessor(nextInTree);
            }
            while (nextCreated != null && top.contains(nextCreated) && plan.get(nextCreated.value()) == null) {
                nextCreated = created.lower(nextCreated);
            }
        }

        private boolean isInSubtree(@Nullable String path) {
            return path != null && Quotas.covers(top.value(), path);
        }
    }

    private @Nullable String predecessor(String path) {
        return predecessors.computeIfAbsent(path, unknown -> scans.lastBefore(PathKeys.of(path)));
    }
}
