package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.EncodedStrings;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pages of a large listing until a child is created or deleted. The names lie between the children's values, so
 * reading them again would miss the processor's cache for each child. The least recently listed parent is evicted first.
 */
final class ListingCache {
    /** A shorter page is not worth keeping. */
    private static final int NAMES_MIN = 64;

    /** The heap of a cached page and of its parent's map, without the strings and arrays. */
    private static final int PAGE_OVERHEAD_BYTES = 512;

    /** The arguments of {@link ZnodeTree#children} that select a page. */
    record Request(@Nullable String after, int limit, int bytesMax) {}

    private static final class Parent {
        final Map<Request, ZnodeTree.Listing> pages = new HashMap<>();
        long bytes;
    }

    private final long bytesMax;
    private final Map<String, Parent> parents = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    ListingCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytes() {
        return bytes;
    }

    ZnodeTree.@Nullable Listing get(String path, Request request) {
        Parent parent = parents.get(path);
        return parent == null ? null : parent.pages.get(request);
    }

    /** Offers a page that is not cached. A listing that exceeds the budget keeps its first pages, instead of evicting them in a cycle. */
    void offer(String path, Request request, EncodedStrings names, boolean more) {
        if (names.size() < NAMES_MIN) {
            return;
        }
        String after = request.after();
        long weight = PAGE_OVERHEAD_BYTES
                + 2L * (path.length() + (after == null ? 0 : after.length()))
                + names.heapBytesMax();
        Parent known = parents.get(path);
        if (weight > bytesMax - (known == null ? 0 : known.bytes)) {
            return;
        }
        Parent parent = parents.computeIfAbsent(path, absent -> new Parent());
        parent.pages.put(request, new ZnodeTree.Listing(names, more));
        parent.bytes += weight;
        bytes += weight;
        for (Iterator<Parent> oldest = parents.values().iterator(); bytes > bytesMax; oldest.remove()) {
            bytes -= oldest.next().bytes;
        }
    }

    /** Drops the pages that a created or deleted znode makes obsolete. */
    void childChanged(String path) {
        Parent parent = parents.isEmpty() || path.length() == 1 ? null : parents.remove(ZnodeTree.parentOf(path));
        if (parent != null) {
            bytes -= parent.bytes;
        }
    }
}
