package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;

/** A transaction and its timestamp. */
public record Moment(long zxid, long timeMillis) {
    public static Moment later(Moment first, Moment second) {
        return second.zxid > first.zxid ? second : first;
    }

    static Moment read(BinaryReader in) {
        return new Moment(in.readNonNegative("a zxid"), in.readLong());
    }

    BinaryWriter writeTo(BinaryWriter out) {
        return out.writeLong(zxid).writeLong(timeMillis);
    }
}
