package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.ArrayHeap;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a znode needs. The figures assume compressed references, which the JVM uses for heaps up to
 * 32 GiB. The estimates affect whether a write is admitted but not how it is applied, so they may differ between peers.
 */
final class ZnodeHeap {
    /** The typical size of a packed stat and row hash, for a znode that has been updated a few times. */
    static final int RECORD_BYTES = 40;

    /** The fixed heap cost of a key: the record's header and a share of the page's overhead. */
    private static final int KEY_BYTES = 24;

    /**
     * The heap cost of a blob: its {@code BlobRef} and its index entry, plus the extra references held during
     * scrubbing, compaction and snapshots.
     */
    private static final int BLOB_REF_BYTES = 180;

    /** The heap cost of an entry in a map or set of paths. Includes the path's string object but not its characters. */
    private static final int INDEX_ENTRY_BYTES = 104;

    /**
     * The fixed heap cost of a row in a page of the store: the key's string object, the stat, the checksum, and their
     * array headers and slots.
     */
    private static final int ROW_BYTES = 144;

    /** The heap that a znode's path and ACL may use without counting against quotas. */
    private static final int ORDINARY_OVERHEAD_BYTES = 2_048;

    // The overhead per character of an ASCII path, and of any other path.
    private static final long ASCII_CHAR_BYTES = 2;
    private static final long WIDE_CHAR_BYTES = 4;

    /** The heap cost of an ephemeral znode's entry in the index of ephemeral znodes by session. */
    private static final int OWNER_INDEX_BYTES = 64;

    /**
     * How many copies of an ephemeral znode's delete record are in memory when its session ends. The record holds the
     * znode's path, its ACL and its parent's ACL. One transaction deletes all of the session's ephemeral znodes, so all
     * these records exist at once.
     *
     * <p>{@code ephemeralsMax} is enough to bound the memory of ordinary records. For an unusually large record, the
     * extra bytes are included in the znode's heap estimate for as long as the znode exists.
     */
    private static final int DELETION_COPIES = 3;

    private static final int ORDINARY_DELETION_BYTES = 256;

    private ZnodeHeap() {}

    /**
     * Estimates the heap that a new znode's key adds. Keys are prefix-compressed, and a key always shares at least its
     * parent's path with the preceding key.
     */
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
     * Estimates a znode's heap use, excluding its data. An unusually long path or ACL adds to the estimate. The tree
     * shares path prefixes and ACLs between znodes, but each stored row and each change has its own copy.
     *
     * @param indexed whether the znode is ephemeral, a container, or has a TTL
     */
    static long bytesWithoutData(String path, @Nullable List<Acl> acl, boolean indexed, boolean ephemeral) {
        int pathBytes = indexed || ephemeral ? BinaryWriter.utf8Length(path) : 0;
        return RECORD_BYTES
                + excess(path, acl)
                + (indexed ? indexEntryBytes(path, pathBytes) : 0)
                + (ephemeral && LockNodeName.orTwin(path) != null ? LockIndex.NODE_BYTES + path.length() : 0)
                + (ephemeral ? deletionBytes(pathBytes + PackedAcl.encodedBytes(acl)) : 0);
    }

    static long dataBytes(String path, Znode znode) {
        return dataBytes(path, znode.dataLength(), znode.heldBytes() != znode.dataLength());
    }

    /**
     * Estimates the heap that data of this length takes in the tree.
     *
     * @param blobIfLarge whether large data is stored as a blob in the journal
     */
    static long dataBytes(String path, int length, boolean blobIfLarge) {
        if (length < BlobRef.LENGTH_MIN) {
            return Pages.withSlack(length);
        }
        return blobIfLarge
                ? BLOB_REF_BYTES
                : ArrayHeap.bytes(length) + indexEntryBytes(path, BinaryWriter.utf8Length(path));
    }

    /** The heap that the znode's row takes while the store holds its page in memory. */
    static long rowBytes(String path, Znode znode) {
        return (long) ROW_BYTES + path.length() + znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }

    private static long indexEntryBytes(String path, int pathBytes) {
        return INDEX_ENTRY_BYTES + (pathBytes == path.length() ? 1L : 2L) * path.length();
    }

    /**
     * Estimates a znode's overhead, which is the heap needed for separate copies of its path and ACL. Such copies are
     * made, for example, when a change is sent to a watcher.
     */
    static long overhead(String path, @Nullable List<Acl> acl, boolean ephemeral, long ephemeralChildren) {
        int pathBytes = BinaryWriter.utf8Length(path);
        long bytes = (pathBytes == path.length() ? ASCII_CHAR_BYTES : WIDE_CHAR_BYTES) * path.length()
                + PackedAcl.heapBytes(acl);
        if (ephemeral) {
            return bytes + OWNER_INDEX_BYTES + deletionBytes(pathBytes + PackedAcl.encodedBytes(acl));
        }
        return bytes + ephemeralChildren * perEphemeralChild(acl);
    }

    /**
     * The heap that each ephemeral child adds to this parent's overhead. Returns 0 if the parent is itself ephemeral.
     * That is a transient state, seen only while installing a transaction that replaces the parent.
     */
    static long perEphemeralChild(Znode parent) {
        return parent.isEphemeral() ? 0 : perEphemeralChild(parent.acl());
    }

    /** The part of a parent's overhead that each ephemeral child adds. */
    static long perEphemeralChild(@Nullable List<Acl> parentAcl) {
        return deletionBytes(PackedAcl.encodedBytes(parentAcl));
    }

    /** Returns how much of a znode's path and ACL overhead counts against quotas. */
    static long excess(long overhead) {
        return Math.max(0, overhead - ORDINARY_OVERHEAD_BYTES);
    }

    /** Checks an upper bound first, which avoids scanning an ordinary path for non-ASCII characters. */
    private static long excess(String path, @Nullable List<Acl> acl) {
        long overheadMax = WIDE_CHAR_BYTES * path.length() + PackedAcl.heapBytes(acl);
        return excess(overheadMax) == 0 ? 0 : excess(overhead(path, acl, false, 0));
    }

    private static long deletionBytes(int recorded) {
        return (long) DELETION_COPIES * Math.max(0, recorded - ORDINARY_DELETION_BYTES);
    }
}
