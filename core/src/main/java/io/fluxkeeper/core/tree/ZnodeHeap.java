package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.ArrayHeap;

/**
 * What a znode takes of the heap, about: the same at every peer, since it is counted and not measured. Of a JVM with
 * compressed references, which has them up to 32 GiB; a larger one takes half as much again beside the data.
 */
final class ZnodeHeap {
    /** The map's cell, the place in the tree, the znode with three zxids, the entry in its parent's set, their strings. */
    private static final int FIXED_BYTES = 400;

    /** For data that are in the journal: their name, and where it is found. */
    private static final int NAMED_BYTES = 100;

    private ZnodeHeap() {}

    /** The path is there once in the map, and its last name once more below its parent. */
    static long bytes(String path, Znode znode) {
        return FIXED_BYTES
                + 2L * path.length()
                + (znode.heldBytes() == znode.dataLength() ? ArrayHeap.bytes(znode.dataLength()) : NAMED_BYTES);
    }
}
