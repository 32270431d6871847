package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;

/** Encodes conditions for the log. This format must not change. */
public final class ConditionCodec {
    private static final int EXISTS = 1;
    private static final int ABSENT = 2;
    private static final int VERSION = 3;
    private static final int CZXID = 4;
    private static final int DATA = 5;
    private static final int UNCHANGED = 6;

    /** The minimum encoded size of a condition: the type tag, the path length and the path "/". */
    private static final int BYTES_MIN = 1 + 4 + 1;

    private static final Condition.Handler<BinaryWriter, BinaryWriter> ENCODER = new Condition.Handler<>() {
        @Override
        public BinaryWriter onExists(BinaryWriter out, Condition.Exists condition) {
            return head(out, EXISTS, condition);
        }

        @Override
        public BinaryWriter onAbsent(BinaryWriter out, Condition.Absent condition) {
            return head(out, ABSENT, condition);
        }

        @Override
        public BinaryWriter onVersion(BinaryWriter out, Condition.Version condition) {
            return head(out, VERSION, condition).writeInt(condition.version());
        }

        @Override
        public BinaryWriter onCzxid(BinaryWriter out, Condition.Czxid condition) {
            return head(out, CZXID, condition).writeLong(condition.czxid().value());
        }

        @Override
        public BinaryWriter onData(BinaryWriter out, Condition.Data condition) {
            return head(out, DATA, condition).writeBytes(condition.data());
        }

        @Override
        public BinaryWriter onUnchanged(BinaryWriter out, Condition.Unchanged condition) {
            return head(out, UNCHANGED, condition)
                    .writeLong(condition.mzxid().value())
                    .writeInt(condition.aversion());
        }

        private BinaryWriter head(BinaryWriter out, int kind, Condition condition) {
            return out.writeByte(kind).writeString(condition.path().value());
        }
    };

    private ConditionCodec() {}

    public static void write(BinaryWriter out, List<Condition> conditions) {
        out.writeInt(conditions.size());
        conditions.forEach(condition -> condition.handledBy(ENCODER, out));
    }

    /** @throws IllegalArgumentException if a path or version is invalid */
    public static List<Condition> read(BinaryReader in) {
        int count = in.readCount(BYTES_MIN);
        List<Condition> conditions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int kind = in.readByte();
            ZnodePath path = new ZnodePath(in.readString());
            conditions.add(
                    switch (kind) {
                        case EXISTS -> new Condition.Exists(path);
                        case ABSENT -> new Condition.Absent(path);
                        case VERSION -> new Condition.Version(path, in.readInt());
                        case CZXID -> new Condition.Czxid(path, new Zxid(in.readLong()));
                        case DATA -> new Condition.Data(path, in.readNullableBytes());
                        case UNCHANGED -> new Condition.Unchanged(path, new Zxid(in.readLong()), in.readInt());
                        default ->
                            throw new UnknownFormatException(
                                    "unknown condition type " + kind + " in a conditional transaction");
                    });
        }
        return conditions;
    }
}
