package io.fluxkeeper.core.tree;

import java.util.Arrays;
import java.util.TreeMap;

/**
 * Finds the page of a key. A search tree of pages misses the processor's cache twice at every level, so the tree holds blocks of pages,
 * and a block is searched in one array of numbers.
 */
final class PageIndex {
    static final int BLOCK_PAGES_MAX = 256;

    /** The blocks by the bound of their first page. */
    private final TreeMap<byte[], Block> blocks = new TreeMap<>(Arrays::compareUnsigned);

    /** @param first has the empty key as its bound, and is never removed */
    PageIndex(Page first) {
        put(new Page[] {first});
    }

    /** Returns the last page whose bound is at most the key. */
    Page floor(byte[] key) {
        Block block = blockOf(key);
        return block.pages[block.floor(key)];
    }

    void add(Page page) {
        Block block = blockOf(page.low);
        block.insert(block.floor(page.low) + 1, page);
        Page[] pages = block.pages;
        if (pages.length > BLOCK_PAGES_MAX) {
            put(Arrays.copyOf(pages, pages.length / 2));
            put(Arrays.copyOfRange(pages, pages.length / 2, pages.length));
        }
    }

    void remove(Page page) {
        Block block = blockOf(page.low);
        int at = block.floor(page.low);
        block.remove(at);
        if (at == 0) {
            blocks.remove(page.low);
            if (block.pages.length > 0) {
                blocks.put(block.pages[0].low, block);
            }
        }
    }

    private Block blockOf(byte[] key) {
        return blocks.floorEntry(key).getValue();
    }

    private void put(Page[] pages) {
        blocks.put(pages[0].low, new Block(pages));
    }

    private static final class Block {
        Page[] pages;

        /** The length of a prefix that the bounds of all pages share. */
        private int shared;

        /** For each page, the eight bytes of its bound that follow that prefix, padded with zeros. */
        private long[] heads = {};

        Block(Page[] pages) {
            this.pages = pages;
            readHeads();
        }

        private void readHeads() {
            shared = sharedWithFirst(pages[pages.length - 1].low);
            heads = new long[pages.length];
            Arrays.setAll(heads, i -> headOf(pages[i].low));
        }

        private int sharedWithFirst(byte[] key) {
            int mismatch = Arrays.mismatch(pages[0].low, key);
            return mismatch < 0 ? key.length : mismatch;
        }

        private long headOf(byte[] key) {
            long head = 0;
            for (int i = shared; i < shared + Long.BYTES; i++) {
                head = head << Byte.SIZE | (i < key.length ? Byte.toUnsignedInt(key[i]) : 0);
            }
            return head;
        }

        /** @param key at least the first page's bound */
        int floor(byte[] key) {
            if (sharedWithFirst(key) < shared) {
                return pages.length - 1;
            }
            long head = headOf(key);
            int low = 0;
            for (int high = pages.length - 1; low < high; ) {
                int middle = (low + high + 1) >>> 1;
                boolean covers = heads[middle] == head
                        ? Arrays.compareUnsigned(pages[middle].low, key) <= 0
                        : Long.compareUnsigned(heads[middle], head) < 0;
                if (covers) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }

        void insert(int at, Page page) {
            int after = pages.length - at;
            pages = Arrays.copyOf(pages, pages.length + 1);
            System.arraycopy(pages, at, pages, at + 1, after);
            pages[at] = page;
            if (sharedWithFirst(page.low) < shared) {
                readHeads();
            } else {
                heads = Arrays.copyOf(heads, pages.length);
                System.arraycopy(heads, at, heads, at + 1, after);
                heads[at] = headOf(page.low);
            }
        }

        void remove(int at) {
            int left = pages.length - 1;
            System.arraycopy(pages, at + 1, pages, at, left - at);
            System.arraycopy(heads, at + 1, heads, at, left - at);
            pages = Arrays.copyOf(pages, left);
            heads = Arrays.copyOf(heads, left);
        }
    }
}
