package io.fluxkeeper.core.tree;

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
            bytes -= entry.znode().heldBytes();
        } else {
            entry.untold = true;
            entry.rowless = added;
            places.add(entry);
        }
        bytes += znode.heldBytes();
    }

    void removed(ZnodeTree.Entry entry, ZnodeTree.Sink sink) {
        if (entry.untold) {
            entry.untold = false;
            bytes -= entry.znode().heldBytes();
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

    /** Of the data in them. */
    long bytes() {
        return bytes;
    }
}
