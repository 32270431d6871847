package io.fluxkeeper.core.store;

import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/** Visits the leaves of a B-tree in key order. Unlike MVStore's cursor, it never recurses, detects cycles, and can skip a damaged page. */
final class LeafWalk {
    private final PagePath path = new PagePath();
    private @Nullable Page<String, byte[]> unvisitedRoot;
    private @Nullable String fromKey;

    /** @param fromKey the walk starts at the leaf whose key range includes this key; null for the first leaf */
    LeafWalk(Page<String, byte[]> root, @Nullable String fromKey) {
        this.unvisitedRoot = root;
        this.fromKey = fromKey;
    }

    boolean hasNext() {
        while (path.depth() > 0 && !path.hasNextChild()) {
            path.leave();
        }
        return unvisitedRoot != null || path.depth() > 0;
    }

    /**
     * Returns the next leaf, once {@link #hasNext} has returned true. MVStore may throw anything on a damaged page. After any exception,
     * the walk continues behind that page.
     */
    Page<String, byte[]> next() throws DamagedStateException {
        Page<String, byte[]> root = unvisitedRoot;
        String from = fromKey;
        unvisitedRoot = null;
        fromKey = null;
        Page<String, byte[]> page = root == null ? path.page().getChildPage(path.nextChild()) : root;
        while (!page.isLeaf()) {
            path.enter(page, PagePath.childWith(from, page));
            page = page.getChildPage(path.nextChild());
        }
        if (page.getKeyCount() == 0 && path.depth() > 0) {
            throw new DamagedStateException("a page of a table has no rows");
        }
        return page;
    }
}
