package io.fluxkeeper.core.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/**
 * The position of a depth-first walk through a B-tree: the inner pages from the root down, each with its next child. It lives on the
 * heap, because the trees of releases up to 0.6.0 can have any depth.
 */
final class PagePath {
    private final Deque<Level> levels = new ArrayDeque<>();
    private final Set<Long> positions = new HashSet<>();

    private static final class Level {
        final Page<String, byte[]> page;

        /** A copy, because a commit gives a changed page its position. */
        final long position;

        int nextChild;

        Level(Page<String, byte[]> page, int nextChild) {
            this.page = page;
            this.position = page.getPos();
            this.nextChild = nextChild;
        }
    }

    /** The index of the child whose key range includes the key; the first child if the key is null. */
    static int childWith(@Nullable String key, Page<String, byte[]> page) {
        int child = 0;
        while (key != null && child < page.getKeyCount() && page.getKey(child).compareTo(key) <= 0) {
            child++;
        }
        return child;
    }

    /** Descends into an inner page. The walk continues at the given child. */
    void enter(Page<String, byte[]> page, int firstChild) throws DamagedStateException {
        if (page.isSaved() && !positions.add(page.getPos())) {
            throw new DamagedStateException("the pages of a table form a cycle");
        }
        levels.push(new Level(page, firstChild));
    }

    /** Returns to the parent of {@link #page}. */
    void leave() {
        positions.remove(levels.pop().position);
    }

    /** Whether {@link #page} has a child that has not been visited. */
    boolean hasNextChild() {
        return levels.element().nextChild <= page().getKeyCount();
    }

    /** Returns the index of the next child in {@link #page}, and moves past it. */
    int nextChild() {
        return levels.element().nextChild++;
    }

    /** The lowest page of the path. */
    Page<String, byte[]> page() {
        return levels.element().page;
    }

    /** The number of pages in the path. */
    int depth() {
        return levels.size();
    }
}
