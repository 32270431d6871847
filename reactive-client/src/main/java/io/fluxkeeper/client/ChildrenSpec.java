package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * Specifies which children to list, and how.
 *
 * @param after the name to continue after; null to start with the first
 * @param pageSize the maximum number of names per request, 1 to 10,000
 * @param pinned whether all pages come from one point-in-time view. A pinned listing has a time limit, and a peer
 *     allows 8 at once. In an unpinned listing, children created or deleted in the meantime may or may not appear, and
 *     every other child appears exactly once
 * @param freshness applies to the first page; later pages are never older than what this client has seen
 */
public record ChildrenSpec(ZnodePath path, @Nullable String after, int pageSize, boolean pinned, Freshness freshness) {
    private static final int PAGE_SIZE_DEFAULT = 1_000;

    public ChildrenSpec {
        if (pageSize < 1 || pageSize > ClientRequest.CHILDREN_LIMIT_MAX) {
            throw new IllegalArgumentException(
                    "pageSize must be 1.." + ClientRequest.CHILDREN_LIMIT_MAX + ", not " + pageSize);
        }
    }

    /**
     * Lists all children of the znode.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static ChildrenSpec of(String path) {
        return new ChildrenSpec(ZnodePath.of(path), null, PAGE_SIZE_DEFAULT, false, Freshness.local());
    }

    /** Continues after the given name, for example the last name of an earlier listing. */
    public ChildrenSpec after(@Nullable String name) {
        return new ChildrenSpec(path, name, pageSize, pinned, freshness);
    }

    public ChildrenSpec pageSize(int names) {
        return new ChildrenSpec(path, after, names, pinned, freshness);
    }

    public ChildrenSpec asOfOneMoment() {
        return new ChildrenSpec(path, after, pageSize, true, freshness);
    }

    public ChildrenSpec as(Freshness wanted) {
        return new ChildrenSpec(path, after, pageSize, pinned, wanted);
    }
}
