package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.Identities;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one write operation, alone or within a multi. The reader consumes all bytes of the operation even if it
 * rejects the operation, so that the next operation of a multi can still be read.
 */
final class OperationReader {
    private static final List<Acl> OPEN = List.of(Acl.OPEN);

    private final Identities identities;

    OperationReader(Identities identities) {
        this.identities = identities;
    }

    /**
     * Decodes the fields that follow the operation's path.
     *
     * @throws RejectedOperationException if the operation is invalid regardless of the tree's state
     */
    Operation read(int kind, String path, JuteReader in, boolean inMulti) {
        switch (kind) {
            case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> {
                byte[] data = in.readBytes();
                List<@Nullable Acl> acl = readAcl(in);
                int flags = in.readInt();
                long ttl = kind == OpCode.CREATE_TTL ? in.readLong() : 0;
                return create(
                        path,
                        data,
                        acl,
                        inMulti ? CreateType.inMulti(kind, flags, ttl) : CreateType.of(kind, flags, ttl));
            }
            case OpCode.SET_DATA -> {
                byte[] data = in.readBytes();
                int version = in.readInt();
                if (path.equals(ConfigZnode.PATH)) {
                    throw new RejectedOperationException(ErrorCode.NO_AUTH);
                }
                return new Operation.SetData(path(path), NullableBytes.of(data), version);
            }
            case OpCode.DELETE -> {
                int version = in.readInt();
                return new Operation.Delete(path(path), version);
            }
            case OpCode.CHECK -> {
                int version = in.readInt();
                return new Operation.Check(path(path), version);
            }
            default -> throw new MalformedFrameException("operation " + kind + " is not a write operation");
        }
    }

    private static List<@Nullable Acl> readAcl(JuteReader in) {
        return in.readList(() -> acl(in));
    }

    FifoRequest setAcl(String path, JuteReader in) {
        List<@Nullable Acl> wanted = readAcl(in);
        int version = in.readInt();
        List<Acl> resolved = resolve(wanted);
        if (path.equals(ConfigZnode.PATH)) {
            throw new RejectedOperationException(ErrorCode.NO_AUTH);
        }
        ZnodePath znode = path(path);
        try {
            return new FifoRequest.Write(List.of(new Operation.SetAcl(znode, nullIfOpen(resolved), version)), false);
        } catch (IllegalArgumentException tooLong) {
            throw new RejectedOperationException(ErrorCode.INVALID_ACL);
        }
    }

    /** Validates the ACL, and replaces {@code auth} entries with the client's identities. */
    private List<Acl> resolve(List<@Nullable Acl> wanted) {
        List<Acl> entries = new ArrayList<>();
        for (Acl entry : wanted) {
            if (entry == null) {
                throw new RejectedOperationException(ErrorCode.INVALID_ACL);
            }
            entries.add(entry);
        }
        if (Acls.validate(entries, identities.known()) != null) {
            throw new RejectedOperationException(ErrorCode.INVALID_ACL);
        }
        return Acls.resolved(entries, identities.known());
    }

    private static @Nullable List<Acl> nullIfOpen(List<Acl> acl) {
        return acl.equals(OPEN) ? null : acl;
    }

    private Operation create(String path, byte @Nullable [] data, List<@Nullable Acl> acl, CreateType type) {
        List<Acl> resolved = resolve(acl);
        CreateMode mode = type.mode();
        if (!mode.isSequential() && path.equals("/")) {
            throw new RejectedOperationException(ErrorCode.NODE_EXISTS);
        } else if (path.startsWith(ConfigZnode.PATH + "/")) {
            throw new RejectedOperationException(ErrorCode.NO_AUTH);
        }
        path(mode.isSequential() ? path + "1" : path);
        try {
            return new Operation.Create(path, NullableBytes.of(data), mode, nullIfOpen(resolved), type.ttl());
        } catch (IllegalArgumentException tooLong) {
            throw new RejectedOperationException(ErrorCode.INVALID_ACL);
        }
    }

    /** Reads one ACL entry. Returns null if the entry is invalid. */
    private static @Nullable Acl acl(JuteReader in) {
        int permissions = in.readInt();
        String scheme = in.readString();
        String id = in.readString();
        try {
            return new Acl(permissions, new Identity(scheme, id));
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    private static ZnodePath path(String value) {
        try {
            return new ZnodePath(value);
        } catch (IllegalArgumentException invalid) {
            throw new RejectedOperationException(ErrorCode.BAD_ARGUMENTS);
        }
    }
}
