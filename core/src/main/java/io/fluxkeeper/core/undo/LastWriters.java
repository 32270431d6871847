package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.Znode;

/**
 * Remembers which session wrote the current value of a busy znode, which the znode itself does not. Paths share slots by hash. A
 * value whose slot was taken counts as another session's, so a collision only keeps more.
 */
final class LastWriters extends SmallRow {
    static final String KEY = "busy-writers";

    private static final int SLOTS = 256;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final long[] writes = new long[SLOTS];

    LastWriters(UndoLog.Hash hashes) {
        super(KEY, hashes);
    }

    /** Notes that the session overwrites the value in this transaction. Returns whether it is known to have written that value too. */
    boolean replacesOwn(String path, Znode overwritten, SessionId session, long zxid) {
        int slot = (int) (path.hashCode() * GOLDEN_RATIO >>> Long.SIZE - Byte.SIZE);
        boolean own = writes[slot] == fingerprint(session, overwritten.mzxid().value());
        writes[slot] = fingerprint(session, zxid);
        changed();
        return own;
    }

    private static long fingerprint(SessionId session, long zxid) {
        return session.value() * GOLDEN_RATIO + zxid;
    }

    @Override
    void writeTo(BinaryWriter out) {
        for (int slot = 0; slot < SLOTS; slot++) {
            if (writes[slot] != 0) {
                out.writeByte(slot).writeLong(writes[slot]);
            }
        }
    }

    void restore(BinaryReader in) {
        while (in.remaining() > 0) {
            writes[in.readByte()] = in.readLong();
        }
    }
}
