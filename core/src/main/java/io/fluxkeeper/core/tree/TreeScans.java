package io.fluxkeeper.core.tree;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists, walks and counts subtrees, each of which is a range of keys in the pages. */
final class TreeScans {
    /**
     * A key up to this length is too short to count against quotas (see {@link ZnodeEntry#excess}), unless the znode
     * has other overhead such as an ACL.
     */
    private static final int SHORT_KEY_BYTES = 256;

    private final ZnodeMap znodes;
    private final Pages pages;

    /**
     * The quota usage of a subtree: its number of znodes, its data size, and the extra bytes of long paths and ACLs.
     */
    record Usage(long count, long bytes, long excess) {}

    TreeScans(ZnodeMap znodes) {
        this.znodes = znodes;
        this.pages = znodes.pages();
    }

    /**
     * Returns the sorted child names. The iterator is valid only until the tree is next read or changed.
     *
     * @param after the exclusive lower bound; null to start at the first name
     */
    ChildCursor childNames(String path, @Nullable String after) {
        byte[] from = PathKeys.afterName(PathKeys.prefixBelow(path), after == null ? "" : after);
        return new ChildCursor(pages.seek(from), pages, PathKeys.endOf(path));
    }

    /**
     * Returns the path that follows {@code after} in the subtree, or null at its end.
     *
     * @param descend whether the descendants of {@code after} are included
     */
    @Nullable String next(String top, String after, boolean descend) {
        PageCursor cursor =
                pages.seek(descend ? PathKeys.afterName(PathKeys.prefixBelow(after), "") : PathKeys.endOf(after));
        return cursor.isBelow(PathKeys.endOf(top)) ? PathKeys.pathOf(cursor.key(), cursor.keyLength()) : null;
    }

    /** Returns the last path whose key sorts before the bound, or null if there is none. */
    @Nullable String lastBefore(byte[] bound) {
        byte[] key = pages.lowerKey(bound);
        return key == null ? null : PathKeys.pathOf(key, key.length);
    }

    /** See {@link ZnodeTree#descendants}. */
    int descendants(String top, int max, Predicate<Znode> shown) {
        byte[] prefix = PathKeys.prefixBelow(top);
        byte[] end = PathKeys.endOf(top);
        int found = 0;
        PageCursor cursor = pages.seek(prefix);
        while (found <= max && cursor.isBelow(end)) {
            found++;
            Znode znode = znodes.unpack(cursor).znode;
            if (znode.numChildren() == 0) {
                cursor.next();
            } else {
                byte[] next = PathKeys.endOf(cursor.key(), cursor.keyLength());
                if (shown.test(znode)) {
                    next[next.length - 1] = PathKeys.SLASH;
                }
                // Always seek here: the predicate may have read the tree, which invalidates the cursor.
                pages.seek(cursor, next);
            }
        }
        return found;
    }

    /**
     * Computes a subtree's quota usage. The scan delays later transactions on every peer, so it unpacks as few znodes
     * as possible.
     */
    Usage usage(String top) {
        znodes.writeBackAll();
        byte[] end = PathKeys.endOf(top);
        long count = 0;
        long bytes = 0;
        long excess = 0;
        for (PageCursor record = pages.seek(PathKeys.of(top)); record.isBelow(end); record.next()) {
            count++;
            bytes += ZnodeRecord.dataLength(record);
            if (record.keyLength() > SHORT_KEY_BYTES || ZnodeRecord.aclId(record) != SharedAcls.OPEN) {
                excess += znodes.unpack(record).excess();
            }
        }
        return new Usage(count, bytes, excess);
    }
}
