package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.FifoRequest.LookUp;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.core.watch.ZooKeeperWatches.WatchKind;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.Identities;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one request. A request that is invalid regardless of the tree's state becomes a {@link FifoRequest.Refuse},
 * which is answered in request order, as in ZooKeeper.
 */
final class ZooKeeperRequestReader {
    /**
     * The request that implements ZooKeeper's sync. It goes through the replicated log like a write, but changes
     * nothing: it only checks a znode that always exists and that everyone may read.
     */
    static final FifoRequest.Write SYNC = new FifoRequest.Write(
            List.of(new Operation.Check(new ZnodePath(ConfigZnode.PATH), Operation.ANY_VERSION)), true);

    /** The watch kind for each of ZooKeeper's {@code addWatch} modes, indexed by mode. */
    private static final List<WatchKind> WATCHES = List.of(WatchKind.PERSISTENT, WatchKind.RECURSIVE);

    /**
     * Maps ZooKeeper's watcher types, as sent in {@code checkWatches} and {@code removeWatches}, to the watch kinds
     * that they match. The index is the watcher type minus 1.
     */
    private static final List<Set<WatchKind>> FOUND_WATCHES = List.of(
            Set.of(WatchKind.CHILDREN),
            Set.of(WatchKind.DATA),
            Set.of(WatchKind.values()),
            Set.of(WatchKind.PERSISTENT),
            Set.of(WatchKind.RECURSIVE));

    private final ZooKeeperConnection connection;
    private final Identities identities;
    private final OperationReader operations;
    private byte @Nullable [] userCredential;

    ZooKeeperRequestReader(ZooKeeperConnection connection, Identities identities) {
        this.connection = connection;
        this.identities = identities;
        this.operations = new OperationReader(identities);
    }

    /**
     * Returns and clears the user credential of the request just read, or null if the request had none. The caller must
     * verify the credential asynchronously.
     */
    byte @Nullable [] pollUserCredential() {
        byte[] taken = userCredential;
        userCredential = null;
        return taken;
    }

    /**
     * Decodes the request in a frame.
     *
     * @throws MalformedFrameException if the frame is not a valid request
     */
    PendingZooKeeperRequest read(JuteReader in, int baseCost) {
        int xid = in.readInt();
        int operation = in.readInt();
        if (operation == OpCode.MULTI) {
            return multi(xid, in, baseCost);
        } else if (operation == OpCode.MULTI_READ) {
            return multiRead(xid, in, baseCost);
        }
        String path = hasPath(operation) ? in.readString() : "";
        FifoRequest request;
        try {
            request = request(operation, path, in);
        } catch (RejectedOperationException refused) {
            request = new FifoRequest.Refuse(refused.code, path);
        }
        return new PendingZooKeeperRequest(
                connection, xid, operation, request, path, List.of(), List.of(), -1, baseCost, System.nanoTime());
    }

    private static boolean hasPath(int operation) {
        return switch (operation) {
            case OpCode.PING,
                    OpCode.CLOSE,
                    OpCode.AUTH,
                    OpCode.WHO_AM_I,
                    OpCode.SET_WATCHES,
                    OpCode.SET_WATCHES_2,
                    OpCode.RECONFIG,
                    OpCode.SASL -> false;
            default -> OpCode.isKnown(operation);
        };
    }

    private FifoRequest request(int operation, String path, JuteReader in) {
        return switch (operation) {
            case OpCode.PING -> new FifoRequest.Heartbeat();
            case OpCode.CLOSE -> new FifoRequest.Close();
            case OpCode.AUTH -> auth(in);
            // Reject by default. The connection overrides the rejection if it accepts the SASL token.
            case OpCode.SASL -> new FifoRequest.Refuse(ErrorCode.NO_AUTH, "");
            case OpCode.WHO_AM_I -> new FifoRequest.Pass();
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES_2 -> restore(in, operation == OpCode.SET_WATCHES_2);
            case OpCode.SYNC -> SYNC;
            case OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 ->
                read(operation, path, in.readBoolean());
            case OpCode.SET_ACL -> operations.setAcl(path, in);
            case OpCode.GET_ACL -> new FifoRequest.Read(path, readRequest(operation, path), null, false);
            case OpCode.GET_ALL_CHILDREN_NUMBER -> new LookUp(FifoRequest.Subject.DESCENDANTS, path);
            case OpCode.GET_EPHEMERALS ->
                new LookUp(
                        FifoRequest.Subject.EPHEMERALS,
                        path.isBlank() || path.trim().equals("/") ? "" : path);
            case OpCode.ADD_WATCH -> new FifoRequest.Watch(oneOf(WATCHES, in.readInt()), path);
            case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES ->
                new FifoRequest.FindWatches(
                        oneOf(FOUND_WATCHES, in.readInt() - 1), path, operation == OpCode.REMOVE_WATCHES);
            case OpCode.CREATE,
                    OpCode.CREATE_2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.DELETE,
                    OpCode.SET_DATA,
                    OpCode.CHECK -> new FifoRequest.Write(List.of(operations.read(operation, path, in, false)), false);
            default -> new FifoRequest.Refuse(ErrorCode.UNIMPLEMENTED, path);
        };
    }

    private static <T> T oneOf(List<T> known, int index) {
        if (index < 0 || index >= known.size()) {
            throw new RejectedOperationException(ErrorCode.BAD_ARGUMENTS);
        }
        return known.get(index);
    }

    /** Handles an {@code auth} request. If the credential is valid, its identity applies to all later requests. */
    private FifoRequest auth(JuteReader in) {
        in.readInt(); // the auth type, which is unused
        String scheme = in.readString();
        byte[] credential = in.readBytes();
        if (Users.SCHEME.equals(scheme)) {
            userCredential = credential;
            // Reject by default. The connection overrides the rejection if the credential proves valid.
            return new FifoRequest.Refuse(ErrorCode.NO_AUTH, "");
        }
        return identities.authenticate(scheme, credential == null ? new byte[0] : credential)
                ? new FifoRequest.Pass()
                : new FifoRequest.Refuse(ErrorCode.NO_AUTH, "");
    }

    private static FifoRequest restore(JuteReader in, boolean withPersistent) {
        Zxid seen = new Zxid(Math.max(0, in.readLong()));
        return new FifoRequest.Restore(new ZooKeeperWatches.RestoredWatches(
                seen,
                in.readStrings(),
                in.readStrings(),
                in.readStrings(),
                withPersistent ? in.readStrings() : List.of(),
                withPersistent ? in.readStrings() : List.of()));
    }

    private static FifoRequest read(int operation, String path, boolean watch) {
        boolean ofChildren = operation == OpCode.GET_CHILDREN || operation == OpCode.GET_CHILDREN_2;
        WatchKind subject = ofChildren ? WatchKind.CHILDREN : WatchKind.DATA;
        return new FifoRequest.Read(
                path, readRequest(operation, path), watch ? subject : null, operation == OpCode.EXISTS);
    }

    /**
     * Builds the read request for an opcode and a path. An invalid path is rejected with NO_NODE, because no znode can
     * exist there.
     */
    private static ClientRequest.ReadRequest readRequest(int operation, String value) {
        ZnodePath path;
        try {
            path = new ZnodePath(value);
        } catch (IllegalArgumentException invalid) {
            throw new RejectedOperationException(ErrorCode.NO_NODE);
        }
        return switch (operation) {
            case OpCode.EXISTS -> new ClientRequest.Exists(path, ReadStamp.NONE);
            case OpCode.GET_DATA -> new ClientRequest.GetData(path, ReadStamp.NONE);
            case OpCode.GET_ACL -> new ClientRequest.GetAcl(path, ReadStamp.NONE);
            default -> new ClientRequest.Children(path, null, null, null, ReadStamp.NONE);
        };
    }

    /** Reads the header of a multi's next operation. Returns the opcode, or null after the last operation. */
    private static @Nullable Integer next(JuteReader in) {
        int kind = in.readInt();
        boolean done = in.readBoolean();
        in.readInt();
        return done ? null : kind;
    }

    /**
     * Decodes a multi. Decoding continues after an invalid operation, because the response must contain a result for
     * every operation.
     */
    private PendingZooKeeperRequest multi(int xid, JuteReader in, int baseCost) {
        List<Integer> kinds = new ArrayList<>();
        List<String> paths = new ArrayList<>();
        List<Operation> wanted = new ArrayList<>();
        @Nullable ErrorCode refused = null;
        int failed = -1;
        for (Integer kind = next(in); kind != null; kind = next(in)) {
            kinds.add(kind);
            String path = in.readString();
            paths.add(path);
            try {
                Operation operation = operations.read(kind, path, in, true);
                wanted.add(operation);
                if (operation instanceof Operation.Create create) {
                    kinds.set(kinds.size() - 1, CreateType.resultOpcode(kind, create));
                }
            } catch (RejectedOperationException why) {
                if (refused == null || why.code == ErrorCode.MALFORMED) {
                    refused = why.code;
                    failed = kinds.size() - 1;
                }
            }
        }
        FifoRequest request = refused != null
                ? new FifoRequest.Refuse(refused, "")
                : wanted.isEmpty() ? SYNC : new FifoRequest.Write(wanted, true);
        return new PendingZooKeeperRequest(
                connection,
                xid,
                OpCode.MULTI,
                request,
                "",
                List.copyOf(kinds),
                paths,
                failed,
                baseCost,
                System.nanoTime());
    }

    private PendingZooKeeperRequest multiRead(int xid, JuteReader in, int baseCost) {
        List<Integer> kinds = new ArrayList<>();
        List<ClientRequest.ReadRequest> wanted = new ArrayList<>();
        FifoRequest.@Nullable Refuse refused = null;
        for (Integer kind = next(in); kind != null; kind = next(in)) {
            if (kind != OpCode.GET_DATA && kind != OpCode.GET_CHILDREN) {
                throw new MalformedFrameException("operation " + kind + " is not allowed in a multi-read");
            }
            kinds.add(kind);
            String path = in.readString();
            in.readBoolean(); // the watch flag, which a multi-read ignores
            try {
                wanted.add(readRequest(kind, path));
            } catch (RejectedOperationException why) {
                refused = new FifoRequest.Refuse(why.code, path);
            }
        }
        FifoRequest request = refused != null ? refused : new FifoRequest.ReadAll(wanted);
        return new PendingZooKeeperRequest(
                connection,
                xid,
                OpCode.MULTI_READ,
                request,
                "",
                List.copyOf(kinds),
                List.of(),
                -1,
                baseCost,
                System.nanoTime());
    }
}
