package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.PackedAcl;
import java.util.ArrayList;
import java.util.List;

/** Tracks the znodes changed since the last flush to the store. Repeated changes to a znode yield one row. */
final class DirtyRows {
    /** May include entries that have since been removed. */
    private final List<ZnodeTree.Entry> entries = new ArrayList<>();

    private long bytes;

    /**
     * Marks an entry dirty. Call before the entry's znode is replaced.
     *
     * @param added whether the entry is new
     */
    void put(ZnodeTree.Entry entry, boolean added, Znode znode) {
        if (entry.dirty) {
            bytes -= rowBytes(entry, entry.znode());
        } else {
            entry.dirty = true;
            entry.neverStored = added;
            entries.add(entry);
        }
        bytes += rowBytes(entry, znode);
    }

    void removed(ZnodeTree.Entry entry, ZnodeTree.Sink sink) {
        if (entry.dirty) {
            entry.dirty = false;
            bytes -= rowBytes(entry, entry.znode());
        }
        if (!entry.neverStored) {
            sink.znodeRowRemoved(entry.path());
        }
    }

    void flush(ZnodeTree.Sink sink) {
        for (ZnodeTree.Entry entry : entries) {
            if (entry.dirty) {
                sink.znodeRowPut(entry.path(), entry.neverStored, entry.znode());
                entry.dirty = false;
                entry.neverStored = false;
            }
        }
        entries.clear();
        bytes = 0;
    }

    int count() {
        return entries.size();
    }

    /** The total size of the dirty rows' paths, ACLs and data. */
    long bytes() {
        return bytes;
    }

    private static long rowBytes(ZnodeTree.Entry entry, Znode znode) {
        return (long) entry.path().length() + znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
