package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.WatchScope;

/**
 * Tells of most blocks that they have nothing for a subscription, without a look at their changes (a Bloom filter of the
 * changed paths and of those above them). Thousands of cursors that are behind, as after the loss of a peer, would else go
 * through the same changes one by one.
 */
final class PathFilter {
    /** A block has some 200 changes: one in a hundred looks as if it concerned a path, and does not. */
    private static final int BITS = 4096;

    /** Makes neighbours of the hashes lie apart (Knuth's multiplicative hashing). */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private static final int ITSELF = 0;
    private static final int BELOW = 1;

    private final long[] bits = new long[BITS / Long.SIZE];

    /** So many bytes of the block are in it. */
    private int length;

    /** Takes what the block has gained since. */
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

    /** Whether it knows all of a block of that length. */
    boolean hasAllOf(int blockLength) {
        return length == blockLength;
    }

    /** False for certain; true for perhaps. */
    boolean mayConcern(Interest interest) {
        boolean itself = has(interest.pathHash(), ITSELF); // its ACL concerns a watch of its children too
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

    /** Of a path as {@link Interest#prefix} has it. */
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
        bits[place(spread)] |= 1L << spread;
        spread >>>= 32;
        bits[place(spread)] |= 1L << spread;
    }

    private boolean has(int hash, int kind) {
        long spread = spread(hash, kind);
        boolean first = (bits[place(spread)] >>> spread & 1) != 0;
        spread >>>= 32;
        return first && (bits[place(spread)] >>> spread & 1) != 0;
    }

    private static long spread(int hash, int kind) {
        long mixed = (2L * hash + kind) * SPREAD;
        return mixed ^ mixed >>> 29;
    }

    /** The word of a bit, which the lowest six bits choose within it. */
    private static int place(long spread) {
        return (int) (spread >>> 6) & (BITS / Long.SIZE - 1);
    }
}
