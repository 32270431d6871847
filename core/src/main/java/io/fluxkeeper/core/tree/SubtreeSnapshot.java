package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.Acl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A scan below one znode that another thread can run while the tree changes. The snapshot shares the tree's pages,
 * copy-on-write, so taking it reads no records.
 *
 * @param results scans the snapshot; each element takes about one page of work
 * @param heapBytes the heap that the snapshot retains if the tree replaces all of its pages and ACLs
 * @param retainedBytes measures how much of that the tree has replaced so far; only for the tree's thread
 */
public record SubtreeSnapshot<T>(Iterable<T> results, long heapBytes, LongSupplier retainedBytes) {

    static SubtreeSnapshot<String> childNames(ZnodeMap znodes, String path) {
        Range range = Range.below(znodes.pages(), path, true);
        return new SubtreeSnapshot<>(() -> new Names(range), range.heapBytes, range::retainedBytes);
    }

    static SubtreeSnapshot<Integer> descendants(ZnodeMap znodes, String path, Predicate<List<Acl>> readable) {
        Range range = Range.below(znodes.pages(), path, false);
        SharedAcls.Snapshot acls = znodes.acls().snapshot();
        return new SubtreeSnapshot<>(
                () -> new Counts(range, id -> readable.test(acls.get(id))),
                range.heapBytes + acls.heapBytes,
                () -> range.retainedBytes() + acls.retainedBytes());
    }

    /** A chain of page snapshots for the keys that start with the prefix, and the tree's pages that they copy. */
    private record Range(Page first, List<Page> originals, byte[] prefix, byte[] end, long heapBytes) {

        /** @param childrenOnly whether to skip the pages that lie entirely below one child */
        static Range below(Pages pages, String path, boolean childrenOnly) {
            byte[] prefix = PathKeys.prefixBelow(path);
            byte[] end = PathKeys.endOf(path);
            Page page = pages.pageOf(prefix);
            Page first = page.snapshot();
            Page last = first;
            List<Page> originals = new ArrayList<>(List.of(page));
            long heapBytes = Pages.heapBytesOf(first);
            for (page = page.next; page != null && Arrays.compareUnsigned(page.low, end) < 0; page = page.next) {
                int slash = childrenOnly ? PathKeys.indexOfSlash(page.low, prefix.length, page.low.length) : -1;
                if (slash >= 0) {
                    page = pages.pageOf(PathKeys.endOf(page.low, slash));
                }
                Page copy = page.snapshot();
                last.next = copy;
                last = copy;
                originals.add(page);
                heapBytes += Pages.heapBytesOf(copy);
            }
            return new Range(first, originals, prefix, end, heapBytes);
        }

        long retainedBytes() {
            long bytes = 0;
            Iterator<Page> original = originals.iterator();
            for (Page copy = first; copy != null; copy = copy.next) {
                bytes += copy.bytes == original.next().bytes ? 0 : Pages.heapBytesOf(copy);
            }
            return bytes;
        }

        PageCursor firstDescendant() {
            PageCursor cursor = new PageCursor(first);
            cursor.seek(first, PathKeys.afterName(prefix, ""));
            return cursor;
        }
    }

    private static final class Names implements Iterator<String> {
        private final Range range;
        private final PageCursor cursor;

        Names(Range range) {
            this.range = range;
            this.cursor = range.firstDescendant();
        }

        @Override
        public boolean hasNext() {
            return cursor.isBelow(range.end);
        }

        @Override
        public String next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            int from = range.prefix.length;
            String name = new String(cursor.key(), from, cursor.keyLength() - from, StandardCharsets.UTF_8);
            do {
                cursor.next();
            } while (hasNext() && PathKeys.indexOfSlash(cursor.key(), from, cursor.keyLength()) >= 0);
            return name;
        }
    }

    /** Returns, page by page, the number of znodes that are not below an unreadable one. */
    private static final class Counts implements Iterator<Integer> {
        private final byte[] end;
        private final PageCursor cursor;
        private final IntPredicate readable;

        /** The upper bound of the last unreadable subtree. */
        private byte[] hiddenEnd = {};

        /** Neighbouring znodes mostly share an ACL, which then needs only one check. */
        private int lastReadable = SharedAcls.OPEN;

        Counts(Range range, IntPredicate readable) {
            this.end = range.end;
            this.cursor = range.firstDescendant();
            this.readable = readable;
        }

        @Override
        public boolean hasNext() {
            return cursor.isBelow(end);
        }

        @Override
        public Integer next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            int count = 0;
            for (Page page = cursor.page; cursor.page == page && hasNext(); cursor.next()) {
                if (!cursor.isBelow(hiddenEnd)) {
                    count++;
                    checkAcl(ZnodeRecord.aclId(cursor));
                }
            }
            return count;
        }

        private void checkAcl(int id) {
            if (id == SharedAcls.OPEN || id == lastReadable || readable.test(id)) {
                lastReadable = id;
            } else {
                hiddenEnd = PathKeys.endOf(cursor.key(), cursor.keyLength());
            }
        }
    }
}
