package io.fluxkeeper.core.tree;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a subtree in reverse path order, children before their parent, including the changes planned so far.
 * During the iteration, the plan may only delete znodes that were already returned.
 */
final class ReverseSubtreeIterator {
    private static final TreeSet<String> NONE = new TreeSet<>();

    private final ZnodeTree tree;
    private final TreePlan plan;

    private final PlannedChildren children;

    /** The stack of znodes from the subtree's root to the current position. */
    private final Deque<Level> open = new ArrayDeque<>();

    /** A znode and its children that have not been visited yet. */
    private final class Level {
        private final String path;
        private final Iterator<String> known;
        private final Iterator<String> added;
        private @Nullable String nextKnown;
        private @Nullable String nextAdded;

        Level(String path) {
            this.path = path;
            ZnodeTree.Entry entry = tree.entry(path);
            this.known = entry == null ? NONE.iterator() : entry.childrenDescending();
            this.added = children.createdBelow(path).descendingIterator();
            this.nextKnown = known();
            this.nextAdded = added();
        }

        @Nullable String lastChild() {
            String name;
            if (nextKnown != null && (nextAdded == null || nextKnown.compareTo(nextAdded) > 0)) {
                name = nextKnown;
                nextKnown = known();
            } else if (nextAdded != null) {
                name = nextAdded;
                nextAdded = added();
            } else {
                return null;
            }
            return children.pathOf(path, name);
        }

        /** Returns the next child from the tree, skipping those that the transaction has deleted. */
        private @Nullable String known() {
            while (known.hasNext()) {
                String name = known.next();
                if (plan.get(children.pathOf(path, name)) != null) {
                    return name;
                }
            }
            return null;
        }

        private @Nullable String added() {
            while (added.hasNext()) {
                String name = added.next();
                if (plan.get(children.pathOf(path, name)) != null) {
                    return name;
                }
            }
            return null;
        }
    }

    /** @param top the root of the subtree; must exist */
    ReverseSubtreeIterator(ZnodeTree tree, TreePlan plan, PlannedChildren children, String top) {
        this.tree = tree;
        this.plan = plan;
        this.children = children;
        children.update();
        open.push(new Level(top));
    }

    /** Returns the next path, or null at the end. The subtree's root comes last. */
    @Nullable String next() {
        while (true) {
            Level level = open.peek();
            if (level == null) {
                return null;
            }
            String child = level.lastChild();
            if (child == null) {
                open.pop();
                return level.path;
            }
            open.push(new Level(child));
        }
    }
}
