package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.PackedAcl;
import java.util.ArrayList;
import java.util.List;

/** Where the tree has changed since the store was told: a row for each such place, however often its znode changed. */
final class UntoldRows {
    /** Some may be gone again. */
    private final List<ZnodeTree.Entry> places = new ArrayList<>();

    private long bytes;

    /**
     * A znode is about to take its place.
     *
     * @param added whether there was none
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

    /** The size of their paths, ACLs and data. */
    long bytes() {
        return bytes;
    }

    private static long rowBytes(ZnodeTree.Entry entry, Znode znode) {
        return (long) entry.path().length() + znode.heldBytes() + PackedAcl.encodedBytes(znode.acl());
    }
}
