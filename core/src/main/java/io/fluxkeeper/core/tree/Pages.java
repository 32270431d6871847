package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from bytes to bytes, packed into prefix-compressed {@link Page}s that change in place. It has a few
 * objects per page instead of several per record, which saves heap and shortens garbage collections. Not thread-safe,
 * even for reads.
 */
final class Pages {
    /** A page splits above this size. A lookup scans half a page on average. */
    static final int PAGE_BYTES_MAX = 2_048;

    /** Appends fill a page only this far, so that its records can grow without a split. */
    static final int APPENDED_BYTES_MAX = PAGE_BYTES_MAX - PAGE_BYTES_MAX / Page.GROWTH_DIVISOR;

    /** The fixed heap cost of a page: the page object, its place in the index, and the headers of its two arrays. */
    private static final int PAGE_OVERHEAD_BYTES = 112;

    private static final int SCRATCH_BYTES_MAX = 4 * PAGE_BYTES_MAX;

    private final PageIndex index;
    private final BinaryWriter scratch = new BinaryWriter(PAGE_BYTES_MAX);

    /**
     * A shared cursor that stays on the most recently used page. Lookups try that page first, because consecutive
     * operations often use neighbouring keys.
     */
    private final PageCursor at;

    /**
     * The highest key in the map; null if unknown, as after a removal. It lets {@link #put} skip the search when keys
     * are added in ascending order.
     */
    private byte @Nullable [] highest;

    private int size;
    private long recordBytes;
    private long valueBytes;
    private long pageOverhead;
    private long copiedBytes;

    Pages() {
        Page first = new Page(new byte[0]);
        index = new PageIndex(first);
        pageOverhead = PAGE_OVERHEAD_BYTES;
        at = new PageCursor(first);
    }

    int size() {
        return size;
    }

    /** See {@link ZnodeTree#copiedOnWriteBytes}. */
    long copiedBytes() {
        return copiedBytes;
    }

    /** The heap that the map uses for everything but the values. */
    long keyHeapBytes() {
        return withSlack(recordBytes - valueBytes) + pageOverhead;
    }

    /**
     * Estimates the heap needed to store this many bytes in a page. A page's array has up to 25% spare capacity, so the
     * estimate adds the average, 12.5%.
     */
    static long withSlack(long bytes) {
        return bytes + bytes / 8;
    }

    static long heapBytesOf(Page page) {
        return withSlack(page.length) + PAGE_OVERHEAD_BYTES + page.low.length;
    }

    /**
     * Returns a cursor on the key's record; null if the key is absent. The cursor is valid only until the next
     * operation on this map.
     */
    @Nullable PageCursor find(byte[] key) {
        return at.locate(pageOf(key), key) ? at : null;
    }

    /** Returns a new cursor on the first record whose key is at least the given one. */
    PageCursor seek(byte[] key) {
        PageCursor cursor = new PageCursor(at.page);
        seek(cursor, key);
        return cursor;
    }

    void seek(PageCursor cursor, byte[] key) {
        cursor.seek(pageOf(key), key);
    }

    /** Returns the highest key below the bound, or null if there is none. */
    byte @Nullable [] lowerKey(byte[] bound) {
        for (Page page = pageOf(bound); page != null; page = page.previous) {
            int records = 0;
            for (at.startOf(page); at.isBelow(bound); at.nextInPage()) {
                records++;
            }
            if (records > 0) {
                for (at.startOf(page); records > 1; records--) {
                    at.nextInPage();
                }
                return at.copyOfKey();
            }
        }
        return null;
    }

    /** Adds or replaces a record, and returns whether the key is new. */
    boolean put(byte[] key, BinaryWriter value) {
        Page page = pageOf(key);
        boolean exists = false;
        if (page.next == null && page.length > 0 && highest != null && Arrays.compareUnsigned(highest, key) < 0) {
            at.movePastEndOf(page, highest, key);
        } else {
            exists = at.locate(page, key);
        }
        int shared = at.sharedWithPrevious;
        scratch.clear(SCRATCH_BYTES_MAX);
        Page.writeHeader(scratch, shared, key.length - shared, value.size());
        scratch.writeRaw(key, shared, key.length - shared).writeRaw(value.array(), 0, value.size());
        boolean appends = page.next == null && !at.isOnRecord();
        if (appends && page.length > 0 && page.length + scratch.size() > APPENDED_BYTES_MAX) {
            // Keys are probably being loaded in ascending order, so start a new page instead of splitting the full one.
            // This is done only for the last page. On other pages, inserting keys in descending order would create one
            // page per key.
            page.truncate(page.length);
            link(new Page(key), page);
            return put(key, value);
        }
        int to = at.start;
        if (exists) {
            valueBytes -= at.valueLength();
            to = at.end;
        } else if (at.isOnRecord()) {
            to = rewriteHeader(at.sharedWithCurrent, key);
        }
        highest = appends ? key : highest;
        size += exists ? 0 : 1;
        valueBytes += value.size();
        splice(page, at.start, to);
        rebalance(page);
        return !exists;
    }

    /** Removes a record, and returns whether it existed. */
    boolean remove(byte[] key) {
        Page page = pageOf(key);
        if (!at.locate(page, key)) {
            return false;
        }
        highest = null;
        size--;
        valueBytes -= at.valueLength();
        int from = at.start;
        int to = at.end;
        int shared = at.shared;
        scratch.clear(SCRATCH_BYTES_MAX);
        at.start = to;
        if (at.isOnRecord()) {
            at.readHeader();
            to = rewriteHeader(Math.min(shared, at.shared), key);
        }
        splice(page, from, to);
        rebalance(page);
        return true;
    }

    /**
     * Appends a new header for the current record to the scratch buffer. A new header is needed when the preceding key
     * changes, because keys are prefix-compressed.
     *
     * @param shared the length of the prefix that the record's key shares with its new predecessor
     * @param prefix a key from which to copy the prefix bytes that the record currently omits
     * @return the page offset of the record's first unchanged byte
     */
    private int rewriteHeader(int shared, byte[] prefix) {
        int keyLength = at.shared + at.valueStart - at.suffixStart;
        Page.writeHeader(scratch, shared, keyLength - shared, at.valueLength());
        if (shared < at.shared) {
            scratch.writeRaw(prefix, shared, at.shared - shared);
        }
        return at.suffixStart + Math.max(0, shared - at.shared);
    }

    private void rebalance(Page page) {
        if (page.length > PAGE_BYTES_MAX) {
            split(page);
        } else {
            mergeIfSmall(page);
        }
    }

    /**
     * Merges a small page into the previous page if there is room. The last page is merged only when it is empty,
     * because it is expected to be small while keys are being appended.
     */
    private void mergeIfSmall(Page page) {
        Page previous = page.previous;
        if (previous == null || page.length >= PAGE_BYTES_MAX / 4) {
            return;
        }
        if (page.length == 0 || page.next != null && previous.length + page.length <= PAGE_BYTES_MAX / 4 * 3) {
            merge(page, previous);
        }
    }

    /** Moves the upper half of the page to a new one. A page with a single record stays as it is. */
    private void split(Page page) {
        at.startOf(page);
        while (at.end < page.length && at.start < page.length / 2) {
            at.nextInPage();
        }
        if (at.start > 0) {
            Page upper = new Page(at.copyOfKey());
            link(upper, page);
            int from = at.start;
            appendRest(page, upper.low.length, upper);
            recordBytes -= page.length - from;
            page.truncate(from);
            if (upper.next != null) {
                // Without this merge, repeatedly splitting a page that has one long record would leave many tiny pages.
                mergeIfSmall(upper.next);
            }
        }
    }

    private void merge(Page page, Page previous) {
        unlink(page, previous);
        if (page.length > 0) {
            at.startOf(previous);
            while (at.isOnRecord()) {
                at.nextInPage();
            }
            byte[] last = at.copyOfKey();
            at.startOf(page);
            appendRest(page, PageCursor.commonPrefix(at.key(), 0, at.keyLength(), last, 0), previous);
            recordBytes -= page.length;
        }
        at.page = previous;
    }

    /**
     * Copies the current record and the rest of its page to the end of the target.
     *
     * @param shared the length of the prefix that the current key shares with the target's last key
     */
    private void appendRest(Page source, int shared, Page target) {
        scratch.clear(SCRATCH_BYTES_MAX);
        int from = rewriteHeader(shared, at.key());
        scratch.writeRaw(source.bytes, from, source.length - from);
        splice(target, target.length, target.length);
    }

    private void splice(Page page, int from, int to) {
        recordBytes += scratch.size() - (to - from);
        copiedBytes += page.copyOnWrite ? heapBytesOf(page) : 0;
        // Allocate the last page at full size, because appended keys will probably fill it.
        page.splice(from, to, scratch, page.next == null ? PAGE_BYTES_MAX : 0);
    }

    Page pageOf(byte[] key) {
        if (!at.page.covers(key)) {
            at.page = index.floor(key);
        }
        return at.page;
    }

    private void link(Page page, Page previous) {
        page.previous = previous;
        page.next = previous.next;
        previous.next = page;
        if (page.next != null) {
            page.next.previous = page;
        }
        index.add(page);
        pageOverhead += PAGE_OVERHEAD_BYTES + page.low.length;
    }

    private void unlink(Page page, Page previous) {
        previous.next = page.next;
        if (page.next != null) {
            page.next.previous = previous;
        }
        index.remove(page);
        pageOverhead -= PAGE_OVERHEAD_BYTES + page.low.length;
    }
}
