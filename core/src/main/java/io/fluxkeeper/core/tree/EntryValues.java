package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.ValueName;
import java.util.IdentityHashMap;
import java.util.function.ObjIntConsumer;

/** Names the large values of one log entry. It is told where they are while the entry is decoded. */
public final class EntryValues implements ObjIntConsumer<byte[]> {
    /** The service reads what is below it while it executes, so that stays in the heap. */
    private static final String OF_THE_SERVICE = "/zookeeper/";

    private final Zxid zxid;
    private final IdentityHashMap<byte[], Integer> beginnings = new IdentityHashMap<>(2);

    public EntryValues(Zxid zxid) {
        this.zxid = zxid;
    }

    @Override
    public void accept(byte[] decoded, int at) {
        if (decoded.length >= ValueName.LENGTH_MIN) {
            beginnings.put(decoded, at);
        }
    }

    /** The znode that was just given data of this entry, with their name in their place if they stay in the journal. */
    Znode named(String path, Znode znode) {
        byte[] data = znode.data();
        if (data == null || data.length < ValueName.LENGTH_MIN || path.startsWith(OF_THE_SERVICE)) {
            return znode;
        }
        int at = Invariant.present(beginnings.get(data), "the data of %s are not from the entry", path);
        return znode.naming(ValueName.of(zxid, at, data));
    }
}
