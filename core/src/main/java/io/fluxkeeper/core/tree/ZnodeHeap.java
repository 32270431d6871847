package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.ArrayHeap;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a znode needs. The estimate is computed, not measured, so all peers agree on it. It assumes
 * compressed references, which the JVM uses for heaps up to 32 GiB; with a larger heap, everything except the data
 * takes 50% more.
 */
final class ZnodeHeap {
    /** The hash map node, the tree entry, the znode, the node in the parent's name set, and two string objects. */
    static final int FIXED_BYTES = 400;

    /** A blob reference and its index entry. */
    static final int BLOB_REF_BYTES = 100;

    /** A znode's overhead up to this size does not count against quotas. */
    private static final int ORDINARY_OVERHEAD_BYTES = 2_048;

    /** An ephemeral znode's entry in the index by session. */
    private static final int OWNER_INDEX_BYTES = 64;

    /**
     * How many copies of an ephemeral znode's delete record are in memory when its session ends. The record holds the
     * znode's path, ACL and parent ACL, and one transaction deletes all of the session's ephemeral znodes.
     * {@code ephemeralsMax} bounds the total for records of ordinary size. The extra size of a larger record is charged
     * for as long as the znode exists.
     */
    private static final int DELETION_COPIES = 3;

    private static final int ORDINARY_DELETION_BYTES = 256;

    private ZnodeHeap() {}

    static long bytes(String path, Znode znode, int ephemeralChildren) {
        return FIXED_BYTES + dataBytes(znode) + overhead(path, znode, ephemeralChildren);
    }

    static long dataBytes(Znode znode) {
        return znode.heldBytes() == znode.dataLength() ? ArrayHeap.bytes(znode.dataLength()) : BLOB_REF_BYTES;
    }

    static long overhead(String path, Znode znode, int ephemeralChildren) {
        return overhead(path, znode.acl(), znode.isEphemeral(), ephemeralChildren);
    }

    /** The heap that depends on the path and the ACL. The path counts twice, since the parent also holds the name. */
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
