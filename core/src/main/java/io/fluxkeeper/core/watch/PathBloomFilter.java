package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.WatchScope;

/**
 * A Bloom filter of a block's changed paths and their ancestors, which lets cursors skip most blocks. When a peer
 * fails, thousands of its watches resume on other peers at once. Without the filter, each of them would scan the same
 * changes.
 */
final class PathBloomFilter {
    /** The size of the filter. It gives a false positive rate of about 1% for a typical block of 200 changes. */
    private static final int BITS = 4096;

    /** The multiplier that spreads similar hashes apart (Knuth's multiplicative hashing). */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private static final int ITSELF = 0;
    private static final int BELOW = 1;

    private final long[] bits = new long[BITS / Long.SIZE];

    /** How many bytes of the change log block have been added to this filter so far. */
    private int length;

    /** Adds the changes appended to the block since the last call. */
    void read(byte[] block, int blockLength) {
        if (blockLength == length) {
            return;
        }
        BlockReader reader = new BlockReader(block, Math.max(length, ChangeBlock.HEAD_BYTES), blockLength);
        while (reader.nextTransaction()) {
            while (reader.nextChange()) {
                add(block, reader.pathAt(), reader.pathLength());
            }
        }
        length = blockLength;
    }

    /** Whether the filter is up to date for a block that has grown to the given length. */
    boolean coversLength(int blockLength) {
        return length == blockLength;
    }

    /**
     * Whether the block may contain a change that matches the watch. False positives are possible, but false negatives
     * are not.
     */
    boolean mayMatch(WatchFilter interest) {
        // Always test the watched znode itself, even if only its children are watched. A change to the znode's ACL can
        // hide or reveal those children.
        boolean itself = has(interest.pathHash(), ITSELF);
        boolean below = interest.scope() != WatchScope.ZNODE && has(interest.pathHash(), BELOW);
        return itself || below;
    }

    private void add(byte[] bytes, int at, int pathLength) {
        int hash = 0;
        for (int i = at; i < at + pathLength; i++) {
            if (bytes[i] == '/') {
                set(hash, BELOW);
            }
            hash = 31 * hash + bytes[i];
        }
        set(pathLength == 1 ? 0 : hash, ITSELF);
    }

    /** Hashes a UTF-8 path. The root must be given as an empty array, as in {@link WatchFilter#prefix}. */
    static int hashOf(byte[] prefix) {
        return hashOf(prefix, 0, prefix.length);
    }

    static int hashOf(byte[] bytes, int at, int length) {
        int hash = 0;
        for (int i = at; i < at + length; i++) {
            hash = 31 * hash + bytes[i];
        }
        return hash;
    }

    private void set(int hash, int kind) {
        long spread = spread(hash, kind);
        bits[wordIndex(spread)] |= 1L << spread;
        spread >>>= 32;
        bits[wordIndex(spread)] |= 1L << spread;
    }

    private boolean has(int hash, int kind) {
        long spread = spread(hash, kind);
        boolean first = (bits[wordIndex(spread)] >>> spread & 1) != 0;
        spread >>>= 32;
        return first && (bits[wordIndex(spread)] >>> spread & 1) != 0;
    }

    private static long spread(int hash, int kind) {
        long mixed = (2L * hash + kind) * SPREAD;
        return mixed ^ mixed >>> 29;
    }

    /** Returns the index of the word that holds the bit. The lowest six bits select the bit within the word. */
    private static int wordIndex(long spread) {
        return (int) (spread >>> 6) & (BITS / Long.SIZE - 1);
    }
}
