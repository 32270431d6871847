package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;

/** The last transaction that removed purged data from the state. The row exists from the first purge at semantics version 8 on. */
final class LastPurge extends SmallRow {
    static final String KEY = "purged";

    private Zxid zxid = Zxid.ZERO;

    LastPurge(UndoLog.Hash hashes) {
        super(KEY, hashes);
    }

    Zxid zxid() {
        return zxid;
    }

    boolean exists() {
        return zxid.value() != 0;
    }

    void set(long transaction) {
        zxid = new Zxid(transaction);
        changed();
    }

    @Override
    void writeTo(BinaryWriter out) {
        out.writeLong(zxid.value());
    }

    void restore(BinaryReader in) {
        zxid = new Zxid(in.readLong());
        in.requireEnd();
    }
}
