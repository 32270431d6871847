package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.StatCodec;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the items of {@code watch} and {@code observe} for {@link CompactCodec}. The format is frozen, and the server's
 * {@code docs/reference/pipeline.md} describes it.
 */
final class CompactItems {
    private static final int STARTED = 1;
    private static final int BOOKMARK = 2;
    private static final int RESET = 3;
    private static final int PRESENT = 4;
    private static final int EXACT = 5;
    private static final int CREATED = 6;
    private static final int DATA_CHANGED = 7;
    private static final int DELETED = 8;

    private CompactItems() {}

    /** No JSON or CBOR object begins with one of the kinds. */
    static boolean isKind(int firstByte) {
        return firstByte >= STARTED && firstByte <= DELETED;
    }

    static void write(BinaryWriter out, WatchItem item) {
        Integer history = item.history();
        out.writeByte(kindOf(item)).writeLong(item.zxid().value()).writeBoolean(history != null);
        if (history != null) {
            out.writeInt(history);
        }
        if (item instanceof WatchItem.Changed changed) {
            out.writeInt(changed.ordinal()).writeBoolean(changed.last());
            writeZnode(out, changed.path(), changed.stat(), changed.data());
        } else if (item instanceof WatchItem.Present present) {
            writeZnode(out, present.path(), present.stat(), present.data());
        }
    }

    private static int kindOf(WatchItem item) {
        if (item instanceof WatchItem.Changed changed) {
            return switch (changed.type()) {
                case CREATED -> CREATED;
                case DATA_CHANGED -> DATA_CHANGED;
                case DELETED -> DELETED;
            };
        } else if (item instanceof WatchItem.Present) {
            return PRESENT;
        } else if (item instanceof WatchItem.Bookmark) {
            return BOOKMARK;
        } else if (item instanceof WatchItem.Started) {
            return STARTED;
        } else if (item instanceof WatchItem.Reset) {
            return RESET;
        } else if (item instanceof WatchItem.Exact) {
            return EXACT;
        }
        throw new IllegalArgumentException("the items of locks and consumers have no compact encoding");
    }

    private static void writeZnode(BinaryWriter out, ZnodePath path, @Nullable Stat stat, byte @Nullable [] data) {
        out.writeString(path.value()).writeBoolean(stat != null);
        if (stat != null) {
            StatCodec.write(out, stat);
        }
        out.writeBytes(data);
    }

    static WatchItem read(BinaryReader in) {
        int kind = in.readByte();
        Zxid zxid = new Zxid(in.readLong());
        Integer history = in.readBoolean() ? in.readInt() : null;
        return switch (kind) {
            case STARTED -> new WatchItem.Started(zxid, history);
            case BOOKMARK -> new WatchItem.Bookmark(zxid, history);
            case RESET -> new WatchItem.Reset(zxid);
            case PRESENT -> new WatchItem.Present(zxid, readPath(in), readStat(in), in.readNullableBytes(), history);
            case EXACT -> new WatchItem.Exact(zxid, history);
            case CREATED -> readChange(in, zxid, EventType.CREATED, history);
            case DATA_CHANGED -> readChange(in, zxid, EventType.DATA_CHANGED, history);
            case DELETED -> readChange(in, zxid, EventType.DELETED, history);
            default -> throw new MalformedBytesException("unknown item kind " + kind);
        };
    }

    private static WatchItem readChange(BinaryReader in, Zxid zxid, EventType type, @Nullable Integer history) {
        return new WatchItem.Changed(
                zxid,
                in.readInt(),
                in.readBoolean(),
                type,
                readPath(in),
                readStat(in),
                in.readNullableBytes(),
                history);
    }

    private static ZnodePath readPath(BinaryReader in) {
        return new ZnodePath(in.readString());
    }

    private static @Nullable Stat readStat(BinaryReader in) {
        return in.readBoolean() ? StatCodec.read(in) : null;
    }
}
