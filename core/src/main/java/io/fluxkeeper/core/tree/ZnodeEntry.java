package io.fluxkeeper.core.tree;

import org.jspecify.annotations.Nullable;

/**
 * An unpacked znode, with the tree's bookkeeping about it. While an entry is cached, it is the current version of its
 * path, and the packed record may be older. An evicted entry is still correct until the tree next changes.
 */
final class ZnodeEntry {
    final String path;

    Znode znode;

    /** The hash that the tree's sink has computed; 0 until the znode has been reported to the sink. */
    long hash;

    /** The ACL's id in {@link SharedAcls}. */
    int aclId;

    int ephemeralChildren;

    /** Saves a lookup, as long as that entry is still cached. */
    @Nullable ZnodeEntry parent;

    /** Maintained by {@link ZnodeMap}: whether the packed record is out of date. */
    boolean stale;

    /** Maintained by {@link DirtyRows}: whether the stored row is out of date, and whether there is no row yet. */
    boolean dirty;

    boolean neverStored;

    /** Maintained by {@link EntryCache}: whether it holds this entry, and whether the entry was used recently. */
    boolean cached;

    boolean used;

    /** The bytes charged to the cache; 0 while the entry is not in the eviction queue. */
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
