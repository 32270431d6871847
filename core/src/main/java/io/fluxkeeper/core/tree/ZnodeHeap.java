package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.ArrayHeap;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a znode needs. The figures assume compressed references, which the JVM uses for heaps up to
 * 32 GiB. They only ever decide whether a write is admitted, never its result, so peers need not agree on them.
 */
final class ZnodeHeap {
    /** A packed stat and row hash, after the znode has been set a few times. */
    static final int RECORD_BYTES = 40;

    /** A record's header, and its share of the page's objects. */
    private static final int KEY_BYTES = 24;

    /** A blob reference, its index entry, and its copies in the lists of the scrubber, compaction and a snapshot. */
    private static final int BLOB_REF_BYTES = 180;

    /** An entry in a map or set of paths, with the path's string object but without its characters. */
    private static final int INDEX_ENTRY_BYTES = 104;

    /** The key's string, the stored stat and checksum, and their array headers and slots in a page of the store. */
    private static final int ROW_BYTES = 144;

    /**
     * The overhead (the heap for a znode's path and ACL) that every znode may have for free. Only overhead beyond this
     * size counts against quotas.
     */
    private static final int ORDINARY_OVERHEAD_BYTES = 2_048;

    /** An ephemeral znode's entry in the index by session. */
    private static final int OWNER_INDEX_BYTES = 64;

    /**
     * How many copies of an ephemeral znode's delete record are in memory when its session ends. The record holds the
     * znode's path, its ACL and its parent's ACL. One transaction deletes all of the session's ephemeral znodes, so all
     * these records exist at once. For records of ordinary size, {@code ephemeralsMax} bounds their total. If a record
     * will be larger, its extra bytes are added to the heap estimate in advance, for as long as the znode exists.
     */
    private static final int DELETION_COPIES = 3;

    private static final int ORDINARY_DELETION_BYTES = 256;

    private ZnodeHeap() {}

    /** Estimates what the key of a new znode adds. It shares at least the parent's path with the key before it. */
    static long keyBytes(String path) {
        int pathBytes = BinaryWriter.utf8Length(path);
        return KEY_BYTES + Pages.withSlack(pathBytes - path.lastIndexOf('/')) + pathBytes / 8;
    }

    /** The heap that a znode takes apart from its key and its shared ACL. */
    static long ownBytes(String path, Znode znode, int ephemeralChildren) {
        boolean indexed = znode.ephemeralOwner != 0;
        return bytesWithoutData(path, znode.acl(), indexed, znode.isEphemeral())
                + dataBytes(path, znode)
                + ephemeralChildren * perEphemeralChild(znode);
    }

    /**
     * An unusually long path or ACL is charged although znodes share it here, because each stored row and each change
     * has its own copy.
     *
     * @param indexed whether the znode is ephemeral, a container, or has a TTL
     */
    static long bytesWithoutData(String path, @Nullable List<Acl> acl, boolean indexed, boolean ephemeral) {
        return RECORD_BYTES
                + excess(overhead(path, acl, false, 0))
                + (indexed ? indexEntryBytes(path) : 0)
                + (ephemeral ? deletionBytes(BinaryWriter.utf8Length(path) + PackedAcl.encodedBytes(acl)) : 0);
    }

    static long dataBytes(String path, Znode znode) {
        return dataBytes(path, znode.dataLength(), znode.heldBytes() != znode.dataLength());
    }

    /** @param blobIfLarge whether large data stays in the journal */
    static long dataBytes(String path, int length, boolean blobIfLarge) {
        if (length < BlobRef.LENGTH_MIN) {
            return Pages.withSlack(length);
        }
        return blobIfLarge ? BLOB_REF_BYTES : ArrayHeap.bytes(length) + indexEntryBytes(path);
    }

    /** The heap that the znode's row takes while the store holds its page in memory. */
    static long rowBytes(String path, Znode znode) {
        return (long) ROW_BYTES + path.length() + znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }

    private static long indexEntryBytes(String path) {
        return INDEX_ENTRY_BYTES + (BinaryWriter.utf8Length(path) == path.length() ? 1L : 2L) * path.length();
    }

    /** The heap that a znode's path and ACL take when nothing is shared, as in a change on its way to a watch. */
    static long overhead(String path, @Nullable List<Acl> acl, boolean ephemeral, long ephemeralChildren) {
        int pathBytes = BinaryWriter.utf8Length(path);
        long bytes = (pathBytes == path.length() ? 2L : 4L) * path.length() + PackedAcl.heapBytes(acl);
        if (ephemeral) {
            return bytes + OWNER_INDEX_BYTES + deletionBytes(pathBytes + PackedAcl.encodedBytes(acl));
        }
        return bytes + ephemeralChildren * perEphemeralChild(acl);
    }

    /** An ephemeral znode has children only while a transaction that replaces it is half installed. */
    static long perEphemeralChild(Znode parent) {
        return parent.isEphemeral() ? 0 : perEphemeralChild(parent.acl());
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
