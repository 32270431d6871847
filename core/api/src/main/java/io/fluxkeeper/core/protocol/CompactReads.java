package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.EncodedStrings;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.StatCodec;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes read requests and their replies for {@link CompactCodec}. */
final class CompactReads {
    private static final int ABSENT = -1;

    private static final int LINEARIZABLE = 1;
    private static final int PART = 2;

    private static final int GET = 1;
    private static final int EXISTS = 2;
    private static final int CHILDREN = 3;
    private static final int GET_ACL = 4;
    /** The type tag of a failed read in a multi-read reply. Requests never use this tag. */
    private static final int REFUSED = 5;

    /** The minimum encoded size of one read in a multi-read: the type tag, the path length and the path "/". */
    private static final int READ_BYTES_MIN = 1 + 4 + 1;

    /** The minimum encoded size of one result, which is that of an {@code exists} result for a missing znode. */
    private static final int RESULT_BYTES_MIN = 1 + 1;

    private static final int NAME_BYTES_MIN = 4 + 1;

    /** The minimum encoded size of one listed child, which is that of a child without data or stat. */
    private static final int CHILD_BYTES_MIN = NAME_BYTES_MIN + 4 + 1;

    /**
     * Znode data of up to this many bytes is copied into the reply buffer. Larger data is written directly to the
     * output.
     */
    private static final int COPIED_BYTES_MAX = 256;

    private CompactReads() {}

    static void writeRequest(BinaryWriter out, ClientRequest.ReadRequest read) {
        ReadStamp stamp = read.stamp();
        boolean part = read instanceof ClientRequest.GetData get && get.offset() != null;
        out.writeLong(stamp.session() == null ? 0 : stamp.session().value()).writeLong(stamp.after());
        out.writeLong(stamp.atLeast() == null ? 0 : stamp.atLeast().value());
        out.writeByte((stamp.linearizable() ? LINEARIZABLE : 0) | (part ? PART : 0));
        if (read instanceof ClientRequest.MultiRead several) {
            out.writeInt(several.reads().size());
            several.reads()
                    .forEach(each ->
                            out.writeByte(kindOf(each)).writeString(each.path().value()));
            return;
        } else if (read instanceof ClientRequest.Sync) {
            return;
        }
        out.writeString(String.valueOf(read.subject()));
        if (read instanceof ClientRequest.GetData get) {
            writePart(out, get);
        } else if (read instanceof ClientRequest.Children children) {
            Long pin = children.pin();
            writePage(out, children.after(), children.limit());
            out.writeBoolean(pin != null);
            if (pin != null) {
                out.writeLong(pin);
            }
        } else if (read instanceof ClientRequest.ListChildren list) {
            writePage(out, list.after(), list.limit());
            out.writeBoolean(list.data());
        }
    }

    private static void writePart(BinaryWriter out, ClientRequest.GetData get) {
        Integer offset = get.offset();
        if (offset != null) {
            Integer length = get.length();
            Zxid mzxid = get.mzxid();
            out.writeInt(offset)
                    .writeInt(length == null ? ABSENT : length)
                    .writeLong(mzxid == null ? ABSENT : mzxid.value());
        }
    }

    private static void writePage(BinaryWriter out, @Nullable String after, @Nullable Integer limit) {
        out.writeString(after).writeInt(limit == null ? ABSENT : limit);
    }

    private static int kindOf(ReadOperation read) {
        if (read instanceof ReadOperation.Get) {
            return GET;
        } else if (read instanceof ReadOperation.Exists) {
            return EXISTS;
        }
        return read instanceof ReadOperation.Children ? CHILDREN : GET_ACL;
    }

    /** @throws IllegalArgumentException if a path or number is invalid */
    static ClientRequest readRequest(Class<?> type, BinaryReader in) {
        long session = in.readLong();
        long after = in.readLong();
        long atLeast = in.readLong();
        int flags = in.readByte();
        boolean part = (flags & PART) != 0;
        if (flags > (LINEARIZABLE | PART) || part && type != ClientRequest.GetData.class) {
            throw new MalformedBytesException("invalid flags " + flags + " in a read request");
        }
        ReadStamp stamp = new ReadStamp(
                session == 0 ? null : new SessionId(session),
                after,
                atLeast == 0 ? null : new Zxid(atLeast),
                (flags & LINEARIZABLE) != 0);
        if (type == ClientRequest.Sync.class) {
            return new ClientRequest.Sync(stamp);
        } else if (type == ClientRequest.MultiRead.class) {
            return new ClientRequest.MultiRead(readOperations(in), stamp);
        }
        ZnodePath path = new ZnodePath(in.readString());
        if (type == ClientRequest.GetData.class) {
            return part ? readPart(in, path, stamp) : new ClientRequest.GetData(path, stamp);
        } else if (type == ClientRequest.Exists.class) {
            return new ClientRequest.Exists(path, stamp);
        } else if (type == ClientRequest.GetAcl.class) {
            return new ClientRequest.GetAcl(path, stamp);
        } else if (type == ClientRequest.Children.class) {
            return new ClientRequest.Children(
                    path, in.readNullableString(), readLimit(in), in.readBoolean() ? in.readLong() : null, stamp);
        }
        return new ClientRequest.ListChildren(path, in.readNullableString(), readLimit(in), in.readBoolean(), stamp);
    }

    private static ClientRequest readPart(BinaryReader in, ZnodePath path, ReadStamp stamp) {
        int offset = in.readInt();
        int length = in.readInt();
        long mzxid = in.readLong();
        return new ClientRequest.GetData(
                path, offset, length == ABSENT ? null : length, mzxid == ABSENT ? null : new Zxid(mzxid), stamp);
    }

    private static @Nullable Integer readLimit(BinaryReader in) {
        int limit = in.readInt();
        return limit == ABSENT ? null : limit;
    }

    private static List<ReadOperation> readOperations(BinaryReader in) {
        int count = in.readCount(READ_BYTES_MIN);
        List<ReadOperation> reads = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int kind = in.readByte();
            ZnodePath path = new ZnodePath(in.readString());
            reads.add(
                    switch (kind) {
                        case GET -> new ReadOperation.Get(path);
                        case EXISTS -> new ReadOperation.Exists(path);
                        case CHILDREN -> new ReadOperation.Children(path);
                        case GET_ACL -> new ReadOperation.GetAcl(path);
                        default ->
                            throw new UnknownFormatException(
                                    "unknown operation type " + kind + " in a multi-read request");
                    });
        }
        return reads;
    }

    /**
     * Encodes a reply into the buffer {@code bytes}. To avoid copying large data, this method flushes the buffer to
     * {@code out} and then writes the data directly to {@code out}. The caller must flush the rest of the buffer
     * afterwards.
     */
    static void writeReply(BinaryWriter bytes, ServerReply reply, OutputStream out) throws IOException {
        bytes.writeLong(reply.zxid().value());
        if (reply instanceof ServerReply.Data found) {
            StatCodec.write(bytes, found.stat());
            writeData(bytes, found.data(), out);
        } else if (reply instanceof ServerReply.Existence existence) {
            writeStat(bytes, existence.stat());
        } else if (reply instanceof ServerReply.Access access) {
            writeAccess(bytes, access.acl(), access.stat());
        } else if (reply instanceof ServerReply.ChildNames children) {
            Long pin = children.pin();
            writeNames(bytes, children.names(), children.stat(), out);
            bytes.writeBoolean(children.more()).writeBoolean(pin != null);
            if (pin != null) {
                bytes.writeLong(pin);
            }
        } else if (reply instanceof ServerReply.ManyRead several) {
            bytes.writeInt(several.results().size());
            for (ReadResult result : several.results()) {
                writeResult(bytes, result, out);
            }
        } else if (reply instanceof ServerReply.Listed listed) {
            bytes.writeInt(listed.children().size());
            for (ListedChild child : listed.children()) {
                bytes.writeString(child.name());
                writeStat(bytes, child.stat());
                writeData(bytes, child.data(), out);
            }
            bytes.writeBoolean(listed.more());
            StatCodec.write(bytes, listed.stat());
        }
    }

    private static void writeResult(BinaryWriter bytes, ReadResult result, OutputStream out) throws IOException {
        if (result instanceof ReadResult.Data found) {
            StatCodec.write(bytes.writeByte(GET), found.stat());
            writeData(bytes, found.data(), out);
        } else if (result instanceof ReadResult.Existence existence) {
            writeStat(bytes.writeByte(EXISTS), existence.stat());
        } else if (result instanceof ReadResult.ChildNames children) {
            writeNames(bytes.writeByte(CHILDREN), children.names(), children.stat(), out);
        } else if (result instanceof ReadResult.Access access) {
            writeAccess(bytes.writeByte(GET_ACL), access.acl(), access.stat());
        } else if (result instanceof ReadResult.Refused refused) {
            bytes.writeByte(REFUSED).writeInt(refused.code().wireCode()).writeString(refused.message());
        }
    }

    private static void writeData(BinaryWriter bytes, byte @Nullable [] data, OutputStream out) throws IOException {
        if (data == null || data.length <= COPIED_BYTES_MAX) {
            bytes.writeBytes(data);
            return;
        }
        writeDirectly(bytes.writeInt(data.length), data, data.length, out);
    }

    private static void writeDirectly(BinaryWriter bytes, byte[] data, int length, OutputStream out)
            throws IOException {
        out.write(bytes.array(), 0, bytes.size());
        bytes.clear();
        out.write(data, 0, length);
    }

    private static void writeStat(BinaryWriter bytes, @Nullable Stat stat) {
        bytes.writeBoolean(stat != null);
        if (stat != null) {
            StatCodec.write(bytes, stat);
        }
    }

    private static void writeAccess(BinaryWriter bytes, @Nullable List<Acl> acl, Stat stat) {
        AclCodec.writeAcl(bytes, acl);
        StatCodec.write(bytes, stat);
    }

    private static void writeNames(BinaryWriter bytes, List<String> names, Stat stat, OutputStream out)
            throws IOException {
        StatCodec.write(bytes, stat);
        bytes.writeInt(names.size());
        if (names instanceof EncodedStrings encoded) {
            writeDirectly(bytes, encoded.array(), encoded.byteCount(), out);
        } else {
            names.forEach(bytes::writeString);
        }
    }

    /** @throws IllegalArgumentException if a zxid or session id is invalid */
    static ServerReply readReply(Class<?> type, BinaryReader in) {
        Zxid zxid = new Zxid(in.readLong());
        if (type == ServerReply.Data.class) {
            Stat stat = StatCodec.read(in);
            return new ServerReply.Data(zxid, in.readNullableBytes(), stat);
        } else if (type == ServerReply.Existence.class) {
            return new ServerReply.Existence(zxid, readStat(in));
        } else if (type == ServerReply.Access.class) {
            return new ServerReply.Access(zxid, AclCodec.readAcl(in), StatCodec.read(in));
        } else if (type == ServerReply.ChildNames.class) {
            Stat stat = StatCodec.read(in);
            return new ServerReply.ChildNames(
                    zxid, readNames(in), in.readBoolean(), stat, in.readBoolean() ? in.readLong() : null);
        } else if (type == ServerReply.ManyRead.class) {
            int count = in.readCount(RESULT_BYTES_MIN);
            List<ReadResult> results = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                results.add(readResult(in));
            }
            return new ServerReply.ManyRead(zxid, results);
        } else if (type == ServerReply.Listed.class) {
            return new ServerReply.Listed(zxid, readChildren(in), in.readBoolean(), StatCodec.read(in));
        } else if (type == ServerReply.HeartbeatCounted.class) {
            return new ServerReply.HeartbeatCounted(zxid);
        } else if (type == ServerReply.Unpinned.class) {
            return new ServerReply.Unpinned(zxid);
        }
        return new ServerReply.Synced(zxid);
    }

    private static ReadResult readResult(BinaryReader in) {
        int kind = in.readByte();
        return switch (kind) {
            case GET -> {
                Stat stat = StatCodec.read(in);
                yield new ReadResult.Data(in.readNullableBytes(), stat);
            }
            case EXISTS -> new ReadResult.Existence(readStat(in));
            case CHILDREN -> {
                Stat stat = StatCodec.read(in);
                yield new ReadResult.ChildNames(readNames(in), stat);
            }
            case GET_ACL -> new ReadResult.Access(AclCodec.readAcl(in), StatCodec.read(in));
            case REFUSED -> new ReadResult.Refused(readCode(in), in.readString());
            default -> throw new UnknownFormatException("unknown result type " + kind + " in a multi-read reply");
        };
    }

    /**
     * Reads an error code. An unknown code from a newer peer becomes {@code OUTCOME_UNKNOWN}, because that code makes
     * no claim about whether the request was applied.
     */
    private static ErrorCode readCode(BinaryReader in) {
        try {
            return ErrorCodes.ofWireCode(in.readInt());
        } catch (UnknownFormatException newer) {
            return ErrorCode.OUTCOME_UNKNOWN;
        }
    }

    private static List<ListedChild> readChildren(BinaryReader in) {
        int count = in.readCount(CHILD_BYTES_MIN);
        List<ListedChild> children = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String name = in.readString();
            Stat stat = readStat(in);
            children.add(new ListedChild(name, in.readNullableBytes(), stat));
        }
        return children;
    }

    private static List<String> readNames(BinaryReader in) {
        int count = in.readCount(NAME_BYTES_MIN);
        List<String> names = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            names.add(in.readString());
        }
        return names;
    }

    private static @Nullable Stat readStat(BinaryReader in) {
        return in.readBoolean() ? StatCodec.read(in) : null;
    }
}
