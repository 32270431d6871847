package io.fluxkeeper.core.tree;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Checks that znodes, given in path order, form a tree: each has a parent, and as many children as its stat says. */
final class ShapeCheck {
    /** A znode whose children may still follow. */
    private static final class Parent {
        private final String path;
        private int childrenMissing;

        Parent(String path, int children) {
            this.path = path;
            this.childrenMissing = children;
        }
    }

    /** The last znode and its ancestors, the deepest first. */
    private final Deque<Parent> ancestors = new ArrayDeque<>();

    /** The lowest path with a wrong child count. */
    private @Nullable String miscounted;

    /** Returns an error message if the znode has no parent, otherwise null. */
    @Nullable String add(String path, Znode znode) {
        if (path.length() > 1) {
            String parentPath = ZnodeTree.parentOf(path);
            while (!ancestors.isEmpty() && !ancestors.element().path.equals(parentPath)) {
                close(ancestors.pop());
            }
            Parent parent = ancestors.peek();
            if (parent == null) {
                return path + " has no parent";
            }
            parent.childrenMissing--;
        }
        ancestors.push(new Parent(path, znode.numChildren()));
        return null;
    }

    /** Call after the last znode. Returns an error message if a child count is wrong, otherwise null. */
    @Nullable String finish() {
        while (!ancestors.isEmpty()) {
            close(ancestors.pop());
        }
        return miscounted == null ? null : miscounted + " has a child count that does not match its children";
    }

    private void close(Parent parent) {
        if (parent.childrenMissing != 0 && (miscounted == null || parent.path.compareTo(miscounted) < 0)) {
            miscounted = parent.path;
        }
    }
}
