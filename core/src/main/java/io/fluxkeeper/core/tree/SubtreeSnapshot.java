package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.Acl;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A snapshot of a subtree, which another thread can scan while the tree changes. The snapshot shares the tree's pages
 * by copy-on-write, so creating it does not read any records.
 *
 * @param results the scan's results, computed lazily; producing one element reads about one page
 * @param heapBytes the maximum heap that the snapshot can retain, reached if writes replace all shared pages and ACLs
 * @param retainedBytes measures the heap that only the snapshot retains now; call it only on the tree's thread
 */
public record SubtreeSnapshot<T>(Iterable<T> results, long heapBytes, LongSupplier retainedBytes) {

    /** The results of a snapshot of child names. Its cursors can also read the names without creating strings. */
    public interface Names extends Iterable<String> {
        @Override
        ChildCursor iterator();
    }

    static SubtreeSnapshot<String> childNames(ZnodeMap znodes, String path) {
        Range range = Range.below(znodes.pages(), path, true);
        Names names = () -> new ChildCursor(range.firstDescendant(), null, range.end);
        return new SubtreeSnapshot<>(names, range.heapBytes, range::retainedBytes);
    }

    static SubtreeSnapshot<Integer> descendants(ZnodeMap znodes, String path, Predicate<List<Acl>> readable) {
        Range range = Range.below(znodes.pages(), path, false);
        SharedAcls.Snapshot acls = znodes.acls().snapshot();
        return new SubtreeSnapshot<>(
                () -> new Counts(range, id -> readable.test(acls.get(id))),
                range.heapBytes + acls.heapBytes,
                () -> range.retainedBytes() + acls.retainedBytes());
    }

    /**
     * The pages that hold the keys starting with {@code prefix}.
     *
     * @param first the head of a linked list of page snapshots
     * @param originals the tree's pages from which the snapshots were taken, in the same order
     */
    private record Range(Page first, List<Page> originals, byte[] prefix, byte[] end, long heapBytes) {

        /**
         * Takes a snapshot of the pages that hold the path's descendants.
         *
         * @param childrenOnly whether to skip pages that hold only deeper descendants and no direct child
         */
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

        @SuppressWarnings("ReferenceEquality")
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

    /**
     * Counts descendants and returns one count per page. Skips the descendants of znodes that the client may not read.
     */
    private static final class Counts implements Iterator<Integer> {
        private final byte[] end;
        private final PageCursor cursor;
        private final IntPredicate readable;

        /**
         * The upper bound of the last subtree that was skipped because the client may not read it. Keys below this
         * bound are not counted.
         */
        private byte[] hiddenEnd = {};

        /**
         * The id of the last ACL that allowed reading. Neighbouring znodes usually share an ACL, so this saves most
         * checks.
         */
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
