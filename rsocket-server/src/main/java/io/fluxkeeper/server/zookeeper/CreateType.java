package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The type of znode that a create request asks for. The opcode and the flags both name a type. ZooKeeper's Java client
 * keeps them consistent, but other clients may not. Conflicts are resolved in the same way as on a ZooKeeper server.
 *
 * @param ttl in milliseconds; null for none
 */
record CreateType(CreateMode mode, @Nullable Long ttl) {

    /** Indexed by ZooKeeper's create flags. */
    private static final List<CreateMode> MODES = List.of(
            CreateMode.PERSISTENT,
            CreateMode.EPHEMERAL,
            CreateMode.PERSISTENT_SEQUENTIAL,
            CreateMode.EPHEMERAL_SEQUENTIAL,
            CreateMode.CONTAINER,
            CreateMode.PERSISTENT, // this mode and the next have a TTL
            CreateMode.PERSISTENT_SEQUENTIAL);

    private static final int CONTAINER_FLAGS = 4;

    /**
     * Determines the type for a create outside a multi. Only the opcode can request a container here; the container
     * flag alone creates a persistent znode.
     *
     * @throws RejectedOperationException if the combination is invalid
     */
    static CreateType of(int opcode, int flags, long ttl) {
        boolean withTtl = opcode == OpCode.CREATE_TTL;
        boolean validTtl = ttl >= 1 && ttl <= Operation.Create.TTL_MILLIS_MAX;
        if (!isKnown(flags) || withTtl != hasTtl(flags) || withTtl && !validTtl) {
            throw new RejectedOperationException(ErrorCode.BAD_ARGUMENTS);
        }
        CreateMode mode = flags == CONTAINER_FLAGS ? CreateMode.PERSISTENT : MODES.get(flags);
        if (opcode != OpCode.CREATE_CONTAINER) {
            return new CreateType(mode, withTtl ? ttl : null);
        }
        // A znode cannot be both sequential and a container. Prefer sequential: clients rely on the generated name,
        // whereas a container is not guaranteed to be deleted at any particular time.
        return new CreateType(mode.isSequential() ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.CONTAINER, null);
    }

    /**
     * Determines the type for a create inside a multi. Here either the opcode or the flags can request a container, and
     * the flags decide whether the TTL applies.
     */
    static CreateType inMulti(int opcode, int flags, long ttl) {
        if (flags == CONTAINER_FLAGS) {
            return of(OpCode.CREATE_CONTAINER, flags, ttl);
        } else if (opcode == OpCode.CREATE_TTL) {
            return of(hasTtl(flags) ? opcode : OpCode.CREATE, flags, ttl);
        } else if (!isKnown(flags) || hasTtl(flags)) {
            throw new RejectedOperationException(ErrorCode.MALFORMED);
        }
        return of(opcode, flags, ttl);
    }

    /** The opcode of a create's result in a multi, which tells the client whether a stat follows the path. */
    static int resultOpcode(int opcode, Operation.Create create) {
        boolean withStat = opcode == OpCode.CREATE_2
                || opcode == OpCode.CREATE_CONTAINER
                || create.mode() == CreateMode.CONTAINER
                || create.ttl() != null;
        return withStat ? OpCode.CREATE_2 : OpCode.CREATE;
    }

    private static boolean isKnown(int flags) {
        return flags >= 0 && flags < MODES.size();
    }

    private static boolean hasTtl(int flags) {
        return flags > CONTAINER_FLAGS;
    }
}
