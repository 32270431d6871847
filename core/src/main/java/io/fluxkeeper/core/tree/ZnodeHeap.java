package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.ArrayHeap;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a znode needs. The estimate is computed, not measured, so all peers get the same. It assumes
 * compressed references, which a JVM has up to 32 GiB; a larger heap needs half as much again, apart from the data.
 */
final class ZnodeHeap {
    /** The map's cell, the tree's entry, the znode, the entry in its parent's set of names, and two string objects. */
    static final int FIXED_BYTES = 400;

    /** The reference to data that is stored in the journal, and its index entry. */
    static final int NAMED_BYTES = 100;

    /** A znode's overhead up to this size does not count against quotas. */
    private static final int ORDINARY_OVERHEAD_BYTES = 2_048;

    /** An ephemeral znode's entry in the index by session. */
    private static final int OWNER_INDEX_BYTES = 64;

    /**
     * The end of a session deletes all its ephemeral znodes in one transaction. The change log records each one's path, its
     * ACL and its parent's ACL, and that record is copied on its way to the store. Ordinary sizes are bounded by
     * {@code ephemeralsMax}; larger ones are charged in advance.
     */
    private static final int DELETION_COPIES = 3;

    private static final int ORDINARY_DELETION_BYTES = 256;

    private ZnodeHeap() {}

    static long bytes(String path, Znode znode, int ephemeralChildren) {
        return FIXED_BYTES + dataBytes(znode) + overhead(path, znode, ephemeralChildren);
    }

    static long dataBytes(Znode znode) {
        return znode.heldBytes() == znode.dataLength() ? ArrayHeap.bytes(znode.dataLength()) : NAMED_BYTES;
    }

    static long overhead(String path, Znode znode, int ephemeralChildren) {
        return overhead(path, znode.acl(), znode.isEphemeral(), ephemeralChildren);
    }

    /** The part that depends on the path and the ACL. The path is in the map, and its last name again in the parent. */
    static long overhead(String path, @Nullable List<Acl> acl, boolean ephemeral, long ephemeralChildren) {
        int pathBytes = BinaryWriter.utf8Length(path);
        long bytes = (pathBytes == path.length() ? 2L : 4L) * path.length() + PackedAcl.heapBytes(acl);
        if (ephemeral) {
            return bytes + OWNER_INDEX_BYTES + deletionBytes(pathBytes + PackedAcl.encodedBytes(acl));
        }
        return bytes + ephemeralChildren * perEphemeralChild(acl);
    }

    /** The part of a parent's overhead that each ephemeral child adds. */
    static long perEphemeralChild(@Nullable List<Acl> parentAcl) {
        return deletionBytes(PackedAcl.encodedBytes(parentAcl));
    }

    /** The part of an overhead that counts against quotas. */
    static long excess(long overhead) {
        return Math.max(0, overhead - ORDINARY_OVERHEAD_BYTES);
    }

    private static long deletionBytes(int recorded) {
        return (long) DELETION_COPIES * Math.max(0, recorded - ORDINARY_DELETION_BYTES);
    }
}
