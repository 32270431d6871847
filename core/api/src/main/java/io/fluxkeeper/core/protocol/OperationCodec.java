package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.protocol.Operation.Check;
import io.fluxkeeper.core.protocol.Operation.Create;
import io.fluxkeeper.core.protocol.Operation.Delete;
import io.fluxkeeper.core.protocol.Operation.DeleteSubtree;
import io.fluxkeeper.core.protocol.Operation.SetAcl;
import io.fluxkeeper.core.protocol.Operation.SetData;
import io.fluxkeeper.core.znode.AclCodec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes operations and write stamps for the log and the compact API. Clients rely on this format: it must not change.
 */
public final class OperationCodec {
    /** The maximum encoded size of a write stamp. The stamp is shorter if the write has no session. */
    static final int STAMP_BYTES_MAX = 3 * Long.BYTES;

    private static final int CREATE = 1;
    private static final int SET_DATA = 2;
    private static final int DELETE = 3;
    private static final int CHECK = 4;
    private static final int SET_ACL = 5;
    private static final int CREATE_WITH_OPTIONS = 6;
    private static final int DELETE_SUBTREE = 7;
    private static final int SET_RETURNING_PREVIOUS = 8;
    private static final int DELETE_RETURNING_PREVIOUS = 9;

    /** The encoded create mode of a container. */
    private static final int CONTAINER = 4;

    /** The minimum encoded size of an operation: the type tag, the path length, the path "/" and a boolean. */
    private static final int OPERATION_BYTES_MIN = 1 + 4 + 1 + 1;

    private OperationCodec() {}

    /** @param stamp null for a write without a session */
    public static void writeStamp(BinaryWriter out, @Nullable WriteStamp stamp) {
        if (stamp == null) {
            out.writeLong(0); // 0 is never a session id
            return;
        }
        out.writeLong(stamp.session().value()).writeLong(stamp.cxid()).writeLong(stamp.acked());
    }

    /** @throws IllegalArgumentException if the stamp's values are invalid */
    public static @Nullable WriteStamp readStamp(BinaryReader in) {
        long session = in.readLong();
        return session == 0 ? null : new WriteStamp(new SessionId(session), in.readLong(), in.readLong());
    }

    public static void writeOperations(BinaryWriter out, List<Operation> operations) {
        out.writeInt(operations.size());
        for (Operation operation : operations) {
            writeOperation(out, operation);
        }
    }

    /** @throws IllegalArgumentException if a path is invalid */
    @SuppressWarnings("MixedMutabilityReturnType")
    public static List<Operation> readOperations(BinaryReader in) {
        int count = in.readCount(OPERATION_BYTES_MIN);
        if (count == 0) {
            throw new MalformedBytesException("a write must contain at least one operation");
        }
        if (count == 1) {
            return List.of(readOperation(in));
        }
        List<Operation> operations = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            operations.add(readOperation(in));
        }
        return operations;
    }

    /** Like {@link #writeOperations}, but allows an empty list. */
    public static void writeOptionalOperations(BinaryWriter out, List<Operation> operations) {
        out.writeBoolean(!operations.isEmpty());
        if (!operations.isEmpty()) {
            writeOperations(out, operations);
        }
    }

    /** @throws IllegalArgumentException if a path is invalid */
    public static List<Operation> readOptionalOperations(BinaryReader in) {
        return in.readBoolean() ? readOperations(in) : List.of();
    }

    static void writeOperation(BinaryWriter out, Operation operation) {
        if (operation instanceof Create create) {
            boolean plain = create.ttl() == null && create.options() == null;
            out.writeByte(plain ? CREATE : CREATE_WITH_OPTIONS)
                    .writeString(create.path())
                    .writeBytes(create.data());
            out.writeByte(numberOf(create.mode()));
            AclCodec.writeAcl(out, create.acl());
            if (!plain) {
                Long ttl = create.ttl();
                out.writeLong(ttl == null ? 0 : ttl).writeByte(CreateOptions.toByte(create.options()));
            }
        } else if (operation instanceof SetData set) {
            out.writeByte(set.returnsPrevious() ? SET_RETURNING_PREVIOUS : SET_DATA);
            out.writeString(set.path().value()).writeBytes(set.data());
            out.writeInt(set.version());
        } else if (operation instanceof Delete delete) {
            out.writeByte(delete.returnsPrevious() ? DELETE_RETURNING_PREVIOUS : DELETE);
            out.writeString(delete.path().value()).writeInt(delete.version());
        } else if (operation instanceof DeleteSubtree delete) {
            out.writeByte(DELETE_SUBTREE).writeString(delete.path().value()).writeBoolean(delete.whole());
        } else if (operation instanceof Check check) {
            out.writeByte(CHECK).writeString(check.path().value()).writeInt(check.version());
        } else if (operation instanceof RecipeOperation recipe) {
            RecipeOperationCodec.write(out, recipe);
        } else if (operation instanceof SetAcl set) {
            out.writeByte(SET_ACL).writeString(set.path().value());
            AclCodec.writeAcl(out, set.acl());
            out.writeInt(set.version());
        }
    }

    static Operation readOperation(BinaryReader in) {
        int kind = in.readByte();
        return switch (kind) {
            case CREATE -> new Create(in.readString(), in.readNullableBytes(), readMode(in), AclCodec.readAcl(in));
            case CREATE_WITH_OPTIONS ->
                new Create(
                        in.readString(),
                        in.readNullableBytes(),
                        readMode(in),
                        AclCodec.readAcl(in),
                        readTtl(in),
                        CreateOptions.ofByte(in.readByte()));
            case SET_DATA -> new SetData(readPath(in), in.readNullableBytes(), in.readInt());
            case DELETE -> new Delete(readPath(in), in.readInt());
            case DELETE_SUBTREE -> new DeleteSubtree(readPath(in), in.readBoolean());
            case SET_RETURNING_PREVIOUS -> new SetData(readPath(in), in.readNullableBytes(), in.readInt(), true);
            case DELETE_RETURNING_PREVIOUS -> new Delete(readPath(in), in.readInt(), true);
            case CHECK -> new Check(readPath(in), in.readInt());
            case SET_ACL -> new SetAcl(readPath(in), AclCodec.readAcl(in), in.readInt());
            default -> RecipeOperationCodec.read(kind, in);
        };
    }

    private static @Nullable Long readTtl(BinaryReader in) {
        long ttl = in.readLong();
        return ttl == 0 ? null : ttl;
    }

    static ZnodePath readPath(BinaryReader in) {
        return new ZnodePath(in.readString());
    }

    /** Encodes the mode as ZooKeeper's create flags: 1 for ephemeral, 2 for sequential, 4 for a container. */
    private static int numberOf(CreateMode mode) {
        if (mode == CreateMode.CONTAINER) {
            return CONTAINER;
        }
        return (mode.isEphemeral() ? 1 : 0) + (mode.isSequential() ? 2 : 0);
    }

    private static CreateMode readMode(BinaryReader in) {
        int mode = in.readByte();
        return switch (mode) {
            case 0 -> CreateMode.PERSISTENT;
            case 1 -> CreateMode.EPHEMERAL;
            case 2 -> CreateMode.PERSISTENT_SEQUENTIAL;
            case 3 -> CreateMode.EPHEMERAL_SEQUENTIAL;
            case CONTAINER -> CreateMode.CONTAINER;
            default -> throw new UnknownFormatException("create mode " + mode + " is unknown");
        };
    }
}
