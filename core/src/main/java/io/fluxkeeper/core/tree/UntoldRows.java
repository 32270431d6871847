package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.PackedAcl;
import java.util.ArrayList;
import java.util.List;

/** Tracks the znodes changed since the last flush to the store. Repeated changes to a znode yield one row. */
final class UntoldRows {
    /** May include entries that have since been removed. */
    private final List<ZnodeTree.Entry> places = new ArrayList<>();

    private long bytes;

    /**
     * Marks an entry dirty. Call before the entry's znode is replaced.
     *
     * @param added whether the entry is new
     */
    void put(ZnodeTree.Entry entry, boolean added, Znode znode) {
        if (entry.untold) {
            bytes -= rowBytes(entry, entry.znode());
        } else {
            entry.untold = true;
            entry.rowless = added;
            places.add(entry);
        }
        bytes += rowBytes(entry, znode);
    }

    void removed(ZnodeTree.Entry entry, ZnodeTree.Sink sink) {
        if (entry.untold) {
            entry.untold = false;
            bytes -= rowBytes(entry, entry.znode());
        }
        if (!entry.rowless) {
            sink.znodeRowRemoved(entry.path());
        }
    }

    void tell(ZnodeTree.Sink sink) {
        for (ZnodeTree.Entry entry : places) {
            if (entry.untold) {
                sink.znodeRowPut(entry.path(), entry.rowless, entry.znode());
                entry.untold = false;
                entry.rowless = false;
            }
        }
        places.clear();
        bytes = 0;
    }

    int count() {
        return places.size();
    }

    /** The total size of the dirty rows' paths, ACLs and data. */
    long bytes() {
        return bytes;
    }

    private static long rowBytes(ZnodeTree.Entry entry, Znode znode) {
        return (long) entry.path().length() + znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
