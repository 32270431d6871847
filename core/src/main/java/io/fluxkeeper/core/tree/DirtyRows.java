package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.PackedAcl;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tracks the znodes changed since the last flush to the store. Repeated changes to a znode yield one row. */
final class DirtyRows {
    /** The entries marked dirty since the last flush. Some may have been removed from the tree in the meantime. */
    private final List<ZnodeEntry> entries = new ArrayList<>();

    private long bytes;

    /**
     * Marks an entry dirty. Call before the entry's znode is replaced.
     *
     * @param added whether the entry is new
     */
    void put(ZnodeEntry entry, boolean added, Znode znode) {
        if (entry.dirty) {
            bytes -= rowBytes(entry, entry.znode);
        } else {
            entry.dirty = true;
            entry.neverStored = added;
            entries.add(entry);
        }
        bytes += rowBytes(entry, znode);
    }

    void removed(ZnodeEntry entry, ZnodeTree.Sink sink) {
        if (entry.dirty) {
            entry.dirty = false;
            bytes -= rowBytes(entry, entry.znode);
        }
        if (!entry.neverStored) {
            sink.znodeRowRemoved(entry.path);
        }
    }

    /**
     * Reports all dirty rows to the sink.
     *
     * @param flushed receives each entry after it has been marked clean
     */
    void flush(ZnodeTree.Sink sink, Consumer<ZnodeEntry> flushed) {
        for (ZnodeEntry entry : entries) {
            if (entry.dirty) {
                sink.znodeRowPut(entry.path, entry.neverStored, entry.znode);
                entry.dirty = false;
                entry.neverStored = false;
                flushed.accept(entry);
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

    private static long rowBytes(ZnodeEntry entry, Znode znode) {
        return (long) entry.path.length() + znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
