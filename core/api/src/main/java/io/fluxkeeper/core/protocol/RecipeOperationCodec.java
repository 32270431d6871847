package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.protocol.OperationCodec.readPath;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.protocol.RecipeOperation.Add;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.protocol.RecipeOperation.Enqueue;
import io.fluxkeeper.core.protocol.RecipeOperation.Finish;
import io.fluxkeeper.core.protocol.RecipeOperation.Held;
import io.fluxkeeper.core.protocol.RecipeOperation.Join;
import io.fluxkeeper.core.protocol.RecipeOperation.Leave;
import io.fluxkeeper.core.protocol.RecipeOperation.Lock;
import io.fluxkeeper.core.protocol.RecipeOperation.Unlock;
import java.util.ArrayList;
import java.util.List;

/** The part of {@link OperationCodec} for {@link RecipeOperation}s. This format must not change. */
final class RecipeOperationCodec {
    private static final int LOCK = 10;
    private static final int TRY_LOCK = 21;
    private static final int UNLOCK = 11;
    private static final int HELD = 12;
    private static final int ENQUEUE = 13;
    private static final int JOIN = 14;
    private static final int FINISH = 15;
    private static final int LEAVE = 16;
    private static final int ADD = 17;
    private static final int PUT = 18;
    private static final int SEQUENCE = 19;
    private static final int PURGE = 20;
    private static final int VERSIONS = 22;

    // A value is encoded as its index in these lists.
    private static final List<LockKind> KINDS = List.of(LockKind.EXCLUSIVE, LockKind.SHARED, LockKind.PERMIT);
    private static final List<Disposition> OUTCOMES =
            List.of(Disposition.DONE, Disposition.RETRY, Disposition.FAIL, Disposition.RELEASE);

    private static final int CLAIM_BYTES_MIN = Integer.BYTES + 1 + Long.BYTES;

    private RecipeOperationCodec() {}

    static BinaryWriter write(BinaryWriter out, RecipeOperation operation) {
        return switch (OperationKind.of(operation)) {
            case LOCK -> writeLock(out, (Lock) operation);
            case UNLOCK ->
                head(out, UNLOCK, operation)
                        .writeLong(((Unlock) operation).token().value());
            case HELD ->
                head(out, HELD, operation).writeLong(((Held) operation).token().value());
            case ENQUEUE -> writeEnqueue(out, (Enqueue) operation);
            case JOIN -> writeJoin(out, (Join) operation);
            case FINISH -> writeFinish(out, (Finish) operation);
            case LEAVE -> writeLeave(out, (Leave) operation);
            case ADD -> head(out, ADD, operation).writeLong(((Add) operation).amount());
            case PUT -> head(out, PUT, operation).writeBytes(((RecipeOperation.Put) operation).data());
            case SEQUENCE -> head(out, SEQUENCE, operation).writeInt(((RecipeOperation.Sequence) operation).next());
            case VERSIONS ->
                head(out, VERSIONS, operation)
                        .writeInt(((RecipeOperation.Versions) operation).version())
                        .writeInt(((RecipeOperation.Versions) operation).aversion());
            case PURGE -> head(out, PURGE, operation);
            case CREATE, SET_DATA, DELETE, DELETE_SUBTREE, CHECK, SET_ACL ->
                throw new IllegalArgumentException("OperationCodec encodes " + operation.name());
        };
    }

    private static BinaryWriter writeLock(BinaryWriter out, Lock lock) {
        head(out, lock.noWait() ? TRY_LOCK : LOCK, lock).writeByte(KINDS.indexOf(lock.kind()));
        return out.writeInt(lock.permits()).writeInt(lock.permitsMax()).writeBytes(lock.data());
    }

    private static BinaryWriter writeEnqueue(BinaryWriter out, Enqueue put) {
        head(out, ENQUEUE, put).writeBytes(put.data());
        return out.writeInt(put.priority()).writeLong(put.delayMillis()).writeInt(put.capacity());
    }

    private static BinaryWriter writeJoin(BinaryWriter out, Join join) {
        return head(out, JOIN, join).writeBytes(join.data()).writeBoolean(join.mustExist());
    }

    private static BinaryWriter writeFinish(BinaryWriter out, Finish finish) {
        head(out, FINISH, finish).writeString(finish.element());
        out.writeLong(finish.token().value()).writeByte(OUTCOMES.indexOf(finish.outcome()));
        return out.writeLong(finish.delayMillis())
                .writeLong(finish.avoidMillis())
                .writeString(finish.reason());
    }

    private static BinaryWriter writeLeave(BinaryWriter out, Leave leave) {
        head(out, LEAVE, leave)
                .writeLong(leave.token().value())
                .writeInt(leave.keep().size());
        for (ClaimId claim : leave.keep()) {
            out.writeString(claim.element()).writeLong(claim.token().value());
        }
        return out;
    }

    private static BinaryWriter head(BinaryWriter out, int kind, RecipeOperation operation) {
        return out.writeByte(kind).writeString(operation.target());
    }

    static RecipeOperation read(int kind, BinaryReader in) {
        return switch (kind) {
            case LOCK, TRY_LOCK ->
                new Lock(
                        readPath(in),
                        oneOf(KINDS, "lock kind", in),
                        in.readInt(),
                        in.readInt(),
                        in.readNullableBytes(),
                        kind == TRY_LOCK);
            case UNLOCK -> new Unlock(readPath(in), token(in));
            case HELD -> new Held(readPath(in), token(in));
            case ENQUEUE ->
                new Enqueue(readPath(in), in.readNullableBytes(), in.readInt(), in.readLong(), in.readInt());
            case JOIN -> new Join(readPath(in), in.readNullableBytes(), in.readBoolean());
            case FINISH ->
                new Finish(
                        readPath(in),
                        in.readString(),
                        token(in),
                        oneOf(OUTCOMES, "outcome", in),
                        in.readLong(),
                        in.readLong(),
                        in.readNullableString());
            case LEAVE -> new Leave(readPath(in), token(in), claims(in));
            case PUT -> new RecipeOperation.Put(readPath(in), in.readNullableBytes());
            case SEQUENCE -> new RecipeOperation.Sequence(readPath(in), in.readInt());
            case VERSIONS -> new RecipeOperation.Versions(readPath(in), in.readInt(), in.readInt());
            case PURGE -> new RecipeOperation.Purge(readPath(in));
            case ADD -> new Add(readPath(in), in.readLong());
            default -> throw new UnknownFormatException("operation kind " + kind + " is unknown");
        };
    }

    private static Zxid token(BinaryReader in) {
        return new Zxid(in.readLong());
    }

    private static List<ClaimId> claims(BinaryReader in) {
        List<ClaimId> claims = new ArrayList<>();
        for (int left = in.readCount(CLAIM_BYTES_MIN); left > 0; left--) {
            claims.add(new ClaimId(in.readString(), token(in)));
        }
        return claims;
    }

    private static <T> T oneOf(List<T> values, String what, BinaryReader in) {
        int index = in.readByte();
        if (index < 0 || index >= values.size()) {
            throw new UnknownFormatException(what + " " + index + " is unknown");
        }
        return values.get(index);
    }
}
