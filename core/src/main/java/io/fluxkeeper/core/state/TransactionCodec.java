package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BigEndian;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.protocol.ConditionCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ErrorCodes;
import io.fluxkeeper.core.protocol.OperationCodec;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.state.Transaction.AttachSession;
import io.fluxkeeper.core.state.Transaction.Body;
import io.fluxkeeper.core.state.Transaction.ChangeSettings;
import io.fluxkeeper.core.state.Transaction.CloseSession;
import io.fluxkeeper.core.state.Transaction.DeleteContainer;
import io.fluxkeeper.core.state.Transaction.DeleteExpired;
import io.fluxkeeper.core.state.Transaction.ExpireSession;
import io.fluxkeeper.core.state.Transaction.OpenSession;
import io.fluxkeeper.core.state.Transaction.Origin;
import io.fluxkeeper.core.state.Transaction.RefusedWrite;
import io.fluxkeeper.core.state.Transaction.TruncateChangeLog;
import io.fluxkeeper.core.state.Transaction.When;
import io.fluxkeeper.core.state.Transaction.Write;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The log format of a {@link Transaction}: timestamp (8 bytes), format (1), kind (1), origin, body. The timestamp comes
 * first, so that the leader can overwrite it in bytes that a follower encoded.
 */
public final class TransactionCodec {
    /** The only format so far. A new format needs a new number, and old formats must stay readable. */
    private static final int FORMAT = 1;

    private static final int WRITE = 1;
    private static final int OPEN_SESSION = 2;
    private static final int ATTACH_SESSION = 3;
    private static final int CLOSE_SESSION = 4;
    private static final int EXPIRE_SESSION = 5;
    private static final int REFUSED_WRITE = 6;
    private static final int CHANGE_SETTINGS = 7;
    private static final int DELETE_CONTAINER = 8;
    private static final int DELETE_EXPIRED = 11;
    private static final int WHEN = 12;
    private static final int TRUNCATE_CHANGE_LOG = 13;
    private static final int CLAIM = 14;
    private static final int SHRINK_UNDO_LOG = 15;
    private static final int REPLACE_UNDO_BLOCK = 16;
    private static final int WRITE_BY_PARENTS_ACL = 17;

    /** The minimum encoded size of a setting's name and value. */
    private static final int CHANGE_BYTES_MIN = Integer.BYTES + Long.BYTES;

    private static final int KIND_AT = Long.BYTES + 1;

    /** The offset of the request number: after timestamp, format, kind, origin peer and incarnation. */
    private static final int NUMBER_AT = Long.BYTES + 1 + 1 + 1 + Long.BYTES;

    private static final int SCRATCH_BYTES_MAX = 256 << 10;

    private static final IdentityCache WRITERS = new IdentityCache();

    private TransactionCodec() {}

    public static byte[] encode(Transaction transaction) {
        return encode(transaction.timeMillis(), transaction.origin(), transaction.body(), new BinaryWriter());
    }

    /** @param out a buffer that is cleared first and may be reused immediately */
    static byte[] encode(long timeMillis, Origin origin, Body body, BinaryWriter out) {
        out.clear(SCRATCH_BYTES_MAX);
        out.writeLong(timeMillis).writeByte(FORMAT).writeByte(kindOf(body));
        out.writeByte(origin.peer().value()).writeLong(origin.incarnation()).writeLong(origin.number());
        writeBody(out, body);
        return out.toByteArray();
    }

    /** Whether the transaction is a client's write to the tree. */
    public static boolean isWrite(byte[] encoded) {
        int kind = encoded.length > KIND_AT ? encoded[KIND_AT] : 0;
        return kind == WRITE || kind == WRITE_BY_PARENTS_ACL || kind == WHEN || kind == CLAIM;
    }

    /** Whether the transaction is a client's write to the tree, or belongs to a session. */
    static boolean isClientRequest(byte[] encoded) {
        return encoded.length <= KIND_AT || (encoded[KIND_AT] & 0xff) <= REFUSED_WRITE || isWrite(encoded);
    }

    /**
     * The semantics version that a peer must support to apply the log from this transaction on, if it could up to there. Only a change of
     * settings asks for more, because nothing of a version is logged before the raise to it.
     */
    public static int semanticsVersionOf(byte[] encoded) {
        return encoded.length > KIND_AT && encoded[KIND_AT] == CHANGE_SETTINGS
                ? ((ChangeSettings) decode(encoded).body()).semanticsVersion()
                : SemanticsVersion.FOUNDING;
    }

    /** @throws MalformedBytesException if the bytes are not exactly one transaction */
    public static Transaction decode(byte[] encoded) {
        return decode(new BinaryReader(encoded));
    }

    static Transaction decode(BinaryReader in) {
        try {
            long timeMillis = in.readLong();
            int format = in.readByte();
            if (format != FORMAT) {
                throw new UnknownFormatException("transaction format " + format + " is unknown");
            }
            int kind = in.readByte();
            Origin origin = new Origin(new PeerId(in.readByte()), in.readLong(), in.readLong());
            Body body = readBody(in, kind);
            in.requireEnd();
            return new Transaction(timeMillis, origin, body);
        } catch (IllegalArgumentException e) { // an invalid path, number or combination of fields
            throw new MalformedBytesException("invalid transaction: " + e.getMessage());
        }
    }

    /**
     * Overwrites the timestamp of an encoded transaction.
     *
     * @throws MalformedBytesException if the bytes are too short to hold one
     */
    static void stampTime(byte[] encoded, long timeMillis) {
        if (encoded.length < Long.BYTES) {
            throw new MalformedBytesException(
                    "a transaction of " + encoded.length + " bytes is too short for a timestamp");
        }
        BigEndian.LONG.set(encoded, 0, timeMillis);
    }

    /** Returns a copy of the encoded transaction with a different request number. */
    static byte[] renumbered(byte[] encoded, long number) {
        byte[] copy = encoded.clone();
        BigEndian.LONG.set(copy, NUMBER_AT, number);
        return copy;
    }

    private static int kindOf(Body body) {
        if (body instanceof Write write) {
            return write.parentDecides() ? WRITE_BY_PARENTS_ACL : WRITE;
        } else if (body instanceof OpenSession) {
            return OPEN_SESSION;
        } else if (body instanceof AttachSession) {
            return ATTACH_SESSION;
        } else if (body instanceof CloseSession) {
            return CLOSE_SESSION;
        } else if (body instanceof ExpireSession) {
            return EXPIRE_SESSION;
        } else if (body instanceof ChangeSettings) {
            return CHANGE_SETTINGS;
        } else if (body instanceof DeleteContainer) {
            return DELETE_CONTAINER;
        } else if (body instanceof DeleteExpired) {
            return DELETE_EXPIRED;
        } else if (body instanceof RefusedWrite) {
            return REFUSED_WRITE;
        } else if (body instanceof When) {
            return WHEN;
        } else if (body instanceof Transaction.Claim) {
            return CLAIM;
        } else if (body instanceof TruncateChangeLog) {
            return TRUNCATE_CHANGE_LOG;
        } else if (body instanceof Transaction.ShrinkUndoLog) {
            return SHRINK_UNDO_LOG;
        } else if (body instanceof Transaction.ReplaceUndoBlock) {
            return REPLACE_UNDO_BLOCK;
        }
        throw new IllegalArgumentException("cannot encode an unsupported transaction type: " + body);
    }

    private static void writeBody(BinaryWriter out, Body body) {
        if (body instanceof Write write) {
            OperationCodec.writeStamp(out, write.stamp());
            out.writeLong(write.generation()).writeBoolean(write.multi());
            OperationCodec.writeOperations(out, write.operations());
            writeIdentities(out, write.identities());
        } else if (body instanceof When choice) {
            OperationCodec.writeStamp(out, choice.stamp());
            out.writeLong(choice.generation());
            ConditionCodec.write(out, choice.when());
            OperationCodec.writeOptionalOperations(out, choice.then());
            OperationCodec.writeOptionalOperations(out, choice.otherwise());
            writeIdentities(out, choice.identities());
        } else if (body instanceof Transaction.Claim claim) {
            out.writeLong(claim.session().value()).writeLong(claim.generation());
            out.writeString(claim.queue().value())
                    .writeLong(claim.consumer().value())
                    .writeInt(claim.count());
            writeIdentities(out, claim.identities());
        } else if (body instanceof OpenSession open) {
            out.writeInt(open.timeoutMillis()).writeBytes(open.passwordHash());
        } else if (body instanceof AttachSession attach) {
            out.writeLong(attach.session().value()).writeBytes(attach.passwordHash());
        } else if (body instanceof CloseSession close) {
            OperationCodec.writeStamp(out, close.stamp());
            out.writeLong(close.generation());
        } else if (body instanceof ExpireSession expire) {
            out.writeLong(expire.session().value()).writeLong(expire.generation());
        } else if (body instanceof RefusedWrite refused) {
            OperationCodec.writeStamp(out, refused.stamp());
            out.writeLong(refused.generation()).writeInt(refused.code().wireCode());
            out.writeString(refused.path()).writeString(refused.message());
        } else if (body instanceof ChangeSettings change) {
            out.writeInt(change.changes().size());
            change.changes().forEach((name, value) -> out.writeString(name).writeLong(value));
        } else if (body instanceof DeleteExpired delete) {
            out.writeString(delete.path().value()).writeLong(delete.atMillis());
        } else if (body instanceof DeleteContainer delete) {
            out.writeString(delete.path().value()).writeLong(delete.pzxid().value());
        } else if (body instanceof Transaction.ReplaceUndoBlock replace) {
            out.writeString(replace.key()).writeBytes(replace.kept());
        } else if (!(body instanceof TruncateChangeLog || body instanceof Transaction.ShrinkUndoLog)) {
            throw new IllegalArgumentException("cannot encode an unsupported transaction type: " + body);
        }
    }

    private static Body readBody(BinaryReader in, int kind) {
        return switch (kind) {
            case WRITE, WRITE_BY_PARENTS_ACL ->
                new Write(
                        OperationCodec.readStamp(in),
                        in.readLong(),
                        in.readBoolean(),
                        OperationCodec.readOperations(in),
                        WRITERS.read(in),
                        kind == WRITE_BY_PARENTS_ACL);
            case WHEN ->
                new When(
                        OperationCodec.readStamp(in),
                        in.readLong(),
                        ConditionCodec.read(in),
                        OperationCodec.readOptionalOperations(in),
                        OperationCodec.readOptionalOperations(in),
                        WRITERS.read(in));
            case CLAIM ->
                new Transaction.Claim(
                        new SessionId(in.readLong()),
                        in.readLong(),
                        new ZnodePath(in.readString()),
                        new Zxid(in.readLong()),
                        in.readInt(),
                        WRITERS.read(in));
            case OPEN_SESSION -> new OpenSession(in.readInt(), in.readBytes());
            case ATTACH_SESSION -> new AttachSession(new SessionId(in.readLong()), in.readBytes());
            case CLOSE_SESSION -> new CloseSession(requireStamp(in), in.readLong());
            case EXPIRE_SESSION -> new ExpireSession(new SessionId(in.readLong()), in.readLong());
            case REFUSED_WRITE ->
                new RefusedWrite(requireStamp(in), in.readLong(), readErrorCode(in), in.readString(), in.readString());
            case CHANGE_SETTINGS -> new ChangeSettings(readChanges(in));
            case DELETE_EXPIRED -> new DeleteExpired(new ZnodePath(in.readString()), in.readLong());
            case DELETE_CONTAINER -> new DeleteContainer(new ZnodePath(in.readString()), new Zxid(in.readLong()));
            case TRUNCATE_CHANGE_LOG -> new TruncateChangeLog();
            case SHRINK_UNDO_LOG -> new Transaction.ShrinkUndoLog();
            case REPLACE_UNDO_BLOCK -> new Transaction.ReplaceUndoBlock(in.readString(), in.readNullableBytes());
            default -> throw new UnknownFormatException("transaction kind " + kind + " is unknown");
        };
    }

    private static void writeIdentities(BinaryWriter out, List<Identity> identities) {
        out.writeInt(identities.size());
        for (Identity identity : identities) {
            AclCodec.writeIdentity(out, identity);
        }
    }

    private static SortedMap<String, Long> readChanges(BinaryReader in) {
        SortedMap<String, Long> changes = new TreeMap<>();
        for (int left = in.readCount(CHANGE_BYTES_MIN); left > 0; left--) {
            changes.put(in.readString(), in.readLong());
        }
        return changes;
    }

    private static ErrorCode readErrorCode(BinaryReader in) {
        return ErrorCodes.ofWireCode(in.readInt());
    }

    private static WriteStamp requireStamp(BinaryReader in) {
        WriteStamp stamp = OperationCodec.readStamp(in);
        if (stamp == null) {
            throw new MalformedBytesException("the write stamp has no session id");
        }
        return stamp;
    }
}
