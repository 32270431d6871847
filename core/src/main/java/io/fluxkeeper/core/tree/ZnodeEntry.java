package io.fluxkeeper.core.tree;

import org.jspecify.annotations.Nullable;

/**
 * An unpacked znode and the tree's bookkeeping for it. A cached entry always holds the znode's current state, while the
 * packed record may be out of date. An evicted entry is valid only until the next change to the tree.
 */
final class ZnodeEntry {
    final String path;

    Znode znode;

    /** The znode's row hash, as computed by {@link ZnodeTree.Sink}; 0 until the znode has been reported to the sink. */
    long hash;

    /** The ACL's id in {@link SharedAcls}. */
    int aclId;

    int ephemeralChildren;

    /** A shortcut to the parent's entry that saves a lookup. Valid only while the parent's entry is cached. */
    @Nullable ZnodeEntry parent;

    /** Maintained by {@link ZnodeMap}: whether the packed record is out of date. */
    boolean stale;

    /** Maintained by {@link DirtyRows}: whether the stored row is out of date. */
    boolean dirty;

    /** Maintained by {@link DirtyRows}: whether the store has no row for this znode yet. */
    boolean neverStored;

    /** Maintained by {@link EntryCache}: whether this entry is in the cache. */
    boolean cached;

    /** Maintained by {@link EntryCache}: whether this entry was used recently. */
    boolean used;

    /** Maintained by {@link EntryCache}: whether this entry is cached only for the request at hand. */
    boolean passing;

    /** The bytes that this entry counts against the cache's budget; 0 while the entry is not in the eviction queue. */
    long weight;

    ZnodeEntry(String path, Znode znode, long hash, int aclId, int ephemeralChildren) {
        this.path = path;
        this.znode = znode;
        this.hash = hash;
        this.aclId = aclId;
        this.ephemeralChildren = ephemeralChildren;
    }

    long overhead() {
        return ZnodeHeap.overhead(path, znode.acl(), znode.isEphemeral(), ephemeralChildren);
    }

    long excess() {
        return ZnodeHeap.excess(overhead());
    }

    /** The heap that this znode takes in the tree, not counting its key and its shared ACL. */
    long ownBytes() {
        return ZnodeHeap.ownBytes(path, znode, ephemeralChildren);
    }
}
