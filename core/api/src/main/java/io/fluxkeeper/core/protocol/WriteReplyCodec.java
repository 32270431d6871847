package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.ServerReply.AclSet;
import io.fluxkeeper.core.protocol.ServerReply.Chosen;
import io.fluxkeeper.core.protocol.ServerReply.Created;
import io.fluxkeeper.core.protocol.ServerReply.DataSet;
import io.fluxkeeper.core.protocol.ServerReply.Deleted;
import io.fluxkeeper.core.protocol.ServerReply.MultiDone;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.ServerReply.SessionClosed;
import io.fluxkeeper.core.protocol.ServerReply.SubtreeDeleted;
import io.fluxkeeper.core.protocol.ServerReply.WriteReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.StatCodec;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes write replies for the reply table and the compact API. This format must not change. */
public final class WriteReplyCodec {
    private static final int SESSION_CLOSED = 1;
    private static final int CREATED = 2;
    private static final int DATA_SET = 3;
    private static final int DELETED = 4;
    private static final int MULTI_DONE = 5;
    private static final int REFUSED = 6;
    /** The type tag of a check operation's result, which occurs only within a multi. */
    private static final int CHECKED = 7;

    private static final int ACL_SET = 8;
    private static final int SUBTREE_DELETED = 9;
    private static final int CHOSEN = 10;
    private static final int DATA_SET_AND_PREVIOUS = 11;
    private static final int DELETED_AND_PREVIOUS = 12;
    private static final int ADDED = 13;

    private static final int NO_FIELDS = 0;
    private static final int HAS_FAILED_OPERATION = 1;
    private static final int HAS_EXPECTED = 2;
    private static final int HAS_ACTUAL = 4;
    private static final int ALL_FIELDS = 7;

    private static final int SCRATCH_BYTES_MAX = 16 << 10;

    private WriteReplyCodec() {}

    /**
     * Encodes a reply into a new array.
     *
     * @param scratch a reusable buffer, which this method clears first
     */
    public static byte[] encode(WriteReply reply, BinaryWriter scratch) {
        scratch.clear(SCRATCH_BYTES_MAX);
        write(scratch, reply);
        return scratch.toByteArray();
    }

    /** @throws MalformedBytesException if the bytes are not exactly one encoded reply */
    public static WriteReply decode(byte[] encoded) {
        BinaryReader in = new BinaryReader(encoded);
        try {
            WriteReply reply = read(in);
            in.requireEnd();
            return reply;
        } catch (IllegalArgumentException e) { // an invalid path or number
            throw new MalformedBytesException("invalid reply: " + e.getMessage());
        }
    }

    static void write(BinaryWriter out, WriteReply reply) {
        if (reply instanceof SessionClosed) {
            writeHead(out, SESSION_CLOSED, reply);
        } else if (reply instanceof Created created) {
            writeHead(out, CREATED, reply);
            out.writeString(created.path().value());
            StatCodec.write(out, created.stat());
        } else if (reply instanceof DataSet set) {
            writeHead(out, set.previous() == null ? DATA_SET : DATA_SET_AND_PREVIOUS, reply);
            StatCodec.write(out, set.stat());
            writePrevious(out, set.previous());
        } else if (reply instanceof Deleted deleted) {
            writeHead(out, deleted.previous() == null ? DELETED : DELETED_AND_PREVIOUS, reply);
            writePrevious(out, deleted.previous());
        } else if (reply instanceof AclSet set) {
            writeHead(out, ACL_SET, reply);
            StatCodec.write(out, set.stat());
        } else if (reply instanceof SubtreeDeleted deleted) {
            writeHead(out, SUBTREE_DELETED, reply);
            out.writeInt(deleted.deleted()).writeBoolean(deleted.more());
        } else if (reply instanceof MultiDone done) {
            writeHead(out, MULTI_DONE, reply);
            writeResults(out, done.results());
        } else if (reply instanceof Chosen chosen) {
            writeHead(out, CHOSEN, reply);
            out.writeBoolean(chosen.held());
            writeResults(out, chosen.results());
        } else if (reply instanceof Refused refused) {
            writeHead(out, REFUSED, reply);
            writeRefusal(out, refused);
        }
    }

    private static void writeHead(BinaryWriter out, int kind, WriteReply reply) {
        out.writeByte(kind).writeLong(reply.zxid().value());
    }

    static WriteReply read(BinaryReader in) {
        int kind = in.readByte();
        Zxid zxid = new Zxid(in.readLong());
        return switch (kind) {
            case SESSION_CLOSED -> new SessionClosed(zxid);
            case CREATED -> new Created(zxid, new ZnodePath(in.readString()), StatCodec.read(in));
            case DATA_SET -> new DataSet(zxid, StatCodec.read(in));
            case DELETED -> new Deleted(zxid);
            case DATA_SET_AND_PREVIOUS -> new DataSet(zxid, StatCodec.read(in), readPrevious(in));
            case DELETED_AND_PREVIOUS -> new Deleted(zxid, readPrevious(in));
            case ACL_SET -> new AclSet(zxid, StatCodec.read(in));
            case SUBTREE_DELETED -> new SubtreeDeleted(zxid, in.readInt(), in.readBoolean());
            case MULTI_DONE -> new MultiDone(zxid, readResults(in));
            case CHOSEN -> new Chosen(zxid, in.readBoolean(), readResults(in));
            case REFUSED -> readRefusal(in, zxid);
            default -> throw new MalformedBytesException("unknown type " + kind + " in an encoded write reply");
        };
    }

    private static void writeResults(BinaryWriter out, List<OperationResult> results) {
        out.writeInt(results.size());
        for (OperationResult result : results) {
            writeResult(out, result);
        }
    }

    private static void writeResult(BinaryWriter out, OperationResult result) {
        if (result instanceof OperationResult.Created created) {
            out.writeByte(CREATED).writeString(created.path().value());
            StatCodec.write(out, created.stat());
        } else if (result instanceof OperationResult.DataSet set) {
            out.writeByte(set.previous() == null ? DATA_SET : DATA_SET_AND_PREVIOUS);
            StatCodec.write(out, set.stat());
            writePrevious(out, set.previous());
        } else if (result instanceof OperationResult.AclSet set) {
            out.writeByte(ACL_SET);
            StatCodec.write(out, set.stat());
        } else if (result instanceof OperationResult.SubtreeDeleted deleted) {
            out.writeByte(SUBTREE_DELETED).writeInt(deleted.deleted()).writeBoolean(deleted.more());
        } else if (result instanceof OperationResult.Deleted deleted) {
            out.writeByte(deleted.previous() == null ? DELETED : DELETED_AND_PREVIOUS);
            writePrevious(out, deleted.previous());
        } else if (result instanceof OperationResult.Added added) {
            out.writeByte(ADDED).writeLong(added.value());
        } else {
            out.writeByte(CHECKED);
        }
    }

    /** Writes nothing if {@code previous} is null. */
    private static void writePrevious(BinaryWriter out, @Nullable Previous previous) {
        if (previous != null) {
            StatCodec.write(out, previous.stat());
            out.writeBytes(previous.data());
        }
    }

    private static Previous readPrevious(BinaryReader in) {
        Stat stat = StatCodec.read(in);
        return new Previous(in.readNullableBytes(), stat);
    }

    private static List<OperationResult> readResults(BinaryReader in) {
        int count = in.readCount(1);
        List<OperationResult> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int kind = in.readByte();
            results.add(
                    switch (kind) {
                        case CREATED -> new OperationResult.Created(new ZnodePath(in.readString()), StatCodec.read(in));
                        case DATA_SET -> new OperationResult.DataSet(StatCodec.read(in));
                        case DELETED -> new OperationResult.Deleted();
                        case DATA_SET_AND_PREVIOUS -> new OperationResult.DataSet(StatCodec.read(in), readPrevious(in));
                        case DELETED_AND_PREVIOUS -> new OperationResult.Deleted(readPrevious(in));
                        case ACL_SET -> new OperationResult.AclSet(StatCodec.read(in));
                        case SUBTREE_DELETED -> new OperationResult.SubtreeDeleted(in.readInt(), in.readBoolean());
                        case ADDED -> new OperationResult.Added(in.readLong());
                        case CHECKED -> new OperationResult.Checked();
                        default ->
                            throw new MalformedBytesException(
                                    "unknown operation result type " + kind + " in an encoded write reply");
                    });
        }
        return results;
    }

    /** Encodes an error reply. The {@code resume} field is omitted, because only stream errors have it. */
    private static void writeRefusal(BinaryWriter out, Refused refused) {
        out.writeInt(refused.code().wireCode()).writeString(refused.path()).writeString(refused.message());
        out.writeByte((refused.failedOperation() == null ? NO_FIELDS : HAS_FAILED_OPERATION)
                | (refused.expected() == null ? NO_FIELDS : HAS_EXPECTED)
                | (refused.actual() == null ? NO_FIELDS : HAS_ACTUAL));
        if (refused.failedOperation() != null) {
            out.writeInt(refused.failedOperation());
        }
        if (refused.expected() != null) {
            out.writeLong(refused.expected());
        }
        if (refused.actual() != null) {
            out.writeLong(refused.actual());
        }
    }

    private static Refused readRefusal(BinaryReader in, Zxid zxid) {
        var code = ErrorCodes.ofWireCode(in.readInt());
        @Nullable String path = in.readNullableString();
        String message = in.readString();
        int fields = in.readByte();
        if (fields > ALL_FIELDS) {
            throw new MalformedBytesException("unknown field flags " + fields + " in an encoded error reply");
        }
        @Nullable Integer failedOperation = (fields & HAS_FAILED_OPERATION) == 0 ? null : Integer.valueOf(in.readInt());
        @Nullable Long expected = (fields & HAS_EXPECTED) == 0 ? null : Long.valueOf(in.readLong());
        @Nullable Long actual = (fields & HAS_ACTUAL) == 0 ? null : Long.valueOf(in.readLong());
        return new Refused(zxid, code, path, message, failedOperation, expected, actual, null);
    }
}
