package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A compact binary encoding of API messages for the pipeline ({@link PipelineFormat}). Fields are identified by
 * position, because writing and parsing field names would be a large part of a request's cost. The server's
 * {@code docs/reference/pipeline.md} describes the format.
 *
 * <p>The format is frozen: changing it requires a new route. Infrequent messages that may gain fields are therefore
 * encoded as JSON.
 */
public final class CompactCodec implements MessageCodec {
    public static final CompactCodec INSTANCE = new CompactCodec();

    /**
     * The routes that this codec supports. Stream routes are excluded, because they are always opened in the connection's
     * format (JSON or CBOR).
     */
    public static final Set<Routes.Route<?, ?>> ROUTES =
            Routes.ALL.stream().filter(route -> !route.stream()).collect(Collectors.toUnmodifiableSet());

    /** The routes with a fixed binary layout. The other supported routes use JSON. */
    public static final Set<Routes.Route<?, ?>> FIXED = Set.of(
            Routes.SESSION_HEARTBEAT,
            Routes.SESSION_CLOSE,
            Routes.ZNODE_CREATE,
            Routes.ZNODE_GET,
            Routes.ZNODE_SET,
            Routes.ZNODE_DELETE,
            Routes.ZNODE_EXISTS,
            Routes.ZNODE_CHILDREN,
            Routes.ZNODE_UNPIN,
            Routes.ZNODE_MULTI,
            Routes.ZNODE_WHEN,
            Routes.ZNODE_SYNC,
            Routes.ZNODE_MULTI_READ,
            Routes.ZNODE_LIST,
            Routes.ACL_GET,
            Routes.ACL_SET,
            Routes.SUBTREE_DELETE);

    private static final Set<Class<?>> TYPES = typesOf(ROUTES);
    private static final Set<Class<?>> FIXED_TYPES = typesOf(FIXED);

    private static final String STREAMS_UNSUPPORTED =
            "streams have no compact encoding; use the connection's format (JSON or CBOR)";

    /** The initial buffer size. Most messages fit in this size, not counting their znode data. */
    private static final int BYTES_TYPICAL = 256;

    private CompactCodec() {}

    /** Every message is looked up here. A sparse identity set needs fewer probes than an unmodifiable one. */
    private static Set<Class<?>> typesOf(Set<Routes.Route<?, ?>> routes) {
        Set<Class<?>> types = Collections.newSetFromMap(new IdentityHashMap<>(8 * routes.size()));
        for (Routes.Route<?, ?> route : routes) {
            types.add(route.request());
            types.add(route.reply());
        }
        return types;
    }

    @Override
    public boolean has(Class<?> type) {
        return TYPES.contains(type);
    }

    @Override
    public void write(Object message, OutputStream out) throws IOException {
        if (!FIXED_TYPES.contains(message.getClass())) {
            if (!has(message.getClass())) {
                throw new IllegalArgumentException(STREAMS_UNSUPPORTED);
            }
            ApiCodec.of(ApiCodec.Format.JSON).write(message, out);
            return;
        }
        BinaryWriter bytes = new BinaryWriter(BYTES_TYPICAL);
        if (message instanceof ClientRequest.WriteRequest write) {
            encodeWrite(bytes, write);
        } else if (message instanceof ClientRequest.ReadRequest read) {
            CompactReads.writeRequest(bytes, read);
        } else if (message instanceof ClientRequest.Heartbeat heartbeat) {
            bytes.writeLong(heartbeat.session().value());
        } else if (message instanceof ClientRequest.Unpin unpin) {
            bytes.writeLong(unpin.pin());
        } else if (message instanceof ServerReply.WriteReply reply) {
            WriteReplyCodec.write(bytes, reply);
        } else if (message instanceof ServerReply reply) {
            CompactReads.writeReply(bytes, reply, out);
        } else {
            throw new IllegalStateException("the compact codec has no binary encoding for " + message.getClass());
        }
        out.write(bytes.array(), 0, bytes.size());
    }

    /** Appends an item of a {@code watch} or {@code observe} stream to a batch ({@link PipelineFormat#ITEM_BATCHES}). */
    public static void writeItem(BinaryWriter batch, WatchItem item) {
        CompactItems.write(batch, item);
    }

    /** Whether a stream's payload that begins with this byte is a batch, and not one item in JSON or CBOR. */
    public static boolean beginsBatch(byte first) {
        return CompactItems.isKind(first);
    }

    /**
     * Reads the next item of a batch.
     *
     * @throws IllegalArgumentException if the item is malformed
     */
    public static WatchItem readItem(BinaryReader batch) {
        try {
            return CompactItems.read(batch);
        } catch (MalformedBytesException undecodable) {
            throw new IllegalArgumentException(
                    "cannot decode the reply as WatchItem: " + undecodable.getMessage(), undecodable);
        }
    }

    private static void encodeWrite(BinaryWriter out, ClientRequest.WriteRequest write) {
        OperationCodec.writeStamp(out, write.stamp());
        if (write instanceof ClientRequest.Multi multi) {
            OperationCodec.writeOperations(out, multi.operations());
        } else if (write instanceof ClientRequest.When choice) {
            ConditionCodec.write(out, choice.when());
            OperationCodec.writeOptionalOperations(out, choice.then());
            OperationCodec.writeOptionalOperations(out, choice.otherwise());
        } else if (write instanceof ClientRequest.TreeWrite one) {
            OperationCodec.writeOperation(out, one.operations().get(0));
        }
    }

    @Override
    public <Q extends ClientRequest> Q readRequest(Class<Q> type, byte[] bytes, int offset, int length)
            throws MalformedRequestException {
        if (!has(type)) {
            throw new MalformedRequestException(ErrorCode.MALFORMED, STREAMS_UNSUPPORTED);
        } else if (!FIXED_TYPES.contains(type)) {
            return ApiCodec.of(ApiCodec.Format.JSON).readRequest(type, bytes, offset, length);
        }
        BinaryReader in = new BinaryReader(bytes, offset, length);
        try {
            ClientRequest request = decodeRequest(type, in);
            in.requireEnd();
            return type.cast(request);
        } catch (MalformedBytesException malformed) {
            throw new MalformedRequestException(
                    ErrorCode.MALFORMED, "the data is not in the compact format: " + malformed.getMessage());
        } catch (IllegalArgumentException refused) { // thrown by the record's own validation
            throw new MalformedRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(refused.getMessage()));
        }
    }

    private static ClientRequest decodeRequest(Class<?> type, BinaryReader in) {
        if (ClientRequest.WriteRequest.class.isAssignableFrom(type)) {
            return decodeWrite(type, in);
        } else if (type == ClientRequest.Heartbeat.class) {
            return new ClientRequest.Heartbeat(new SessionId(in.readLong()));
        } else if (type == ClientRequest.Unpin.class) {
            return new ClientRequest.Unpin(in.readLong());
        }
        return CompactReads.readRequest(type, in);
    }

    private static ClientRequest decodeWrite(Class<?> type, BinaryReader in) {
        WriteStamp stamp = OperationCodec.readStamp(in);
        if (type == ClientRequest.Multi.class) {
            return new ClientRequest.Multi(OperationCodec.readOperations(in), stamp);
        } else if (type == ClientRequest.When.class) {
            return new ClientRequest.When(
                    ConditionCodec.read(in),
                    OperationCodec.readOptionalOperations(in),
                    OperationCodec.readOptionalOperations(in),
                    stamp);
        } else if (type == ClientRequest.CloseSession.class) {
            return closeSessionRequest(stamp);
        }
        Operation operation = OperationCodec.readOperation(in);
        ClientRequest request = operation.handledBy(new StandaloneRequest(stamp), operation);
        if (request == null || !type.isInstance(request)) {
            throw new MalformedBytesException("the operation type in the request does not match the request's route");
        }
        return request;
    }

    private static ClientRequest closeSessionRequest(@Nullable WriteStamp stamp) {
        if (stamp == null) {
            throw new IllegalArgumentException("required field 'stamp' is missing");
        }
        return new ClientRequest.CloseSession(stamp);
    }

    /** Reads the stamp from the start of the input, because every encoded write begins with its stamp. */
    @Override
    public @Nullable WriteStamp findStamp(InputStream bytes) {
        try {
            return OperationCodec.readStamp(new BinaryReader(bytes.readNBytes(OperationCodec.STAMP_BYTES_MAX)));
        } catch (IOException | MalformedBytesException | IllegalArgumentException noStamp) {
            return null;
        }
    }

    @Override
    public <R> R readReply(Class<R> type, byte[] bytes, int offset, int length) {
        if (!has(type)) {
            throw new IllegalArgumentException(STREAMS_UNSUPPORTED);
        } else if (!FIXED_TYPES.contains(type)) {
            return ApiCodec.of(ApiCodec.Format.JSON).readReply(type, bytes, offset, length);
        }
        BinaryReader in = new BinaryReader(bytes, offset, length);
        try {
            Object reply = ServerReply.WriteReply.class.isAssignableFrom(type)
                    ? WriteReplyCodec.read(in)
                    : CompactReads.readReply(type, in);
            in.requireEnd();
            return type.cast(reply);
        } catch (MalformedBytesException | ClassCastException undecodable) {
            throw new IllegalArgumentException(
                    "cannot decode the reply as " + type.getSimpleName() + ": " + undecodable.getMessage(),
                    undecodable);
        }
    }

    /**
     * Converts an operation to the request that executes only that operation. Returns null for an operation that occurs only in a multi.
     */
    private record StandaloneRequest(@Nullable WriteStamp stamp)
            implements Operation.Handler<Operation, ClientRequest> {
        @Override
        public ClientRequest onCreate(Operation on, Operation.Create create) {
            return new ClientRequest.Create(
                    create.path(), create.data(), create.mode(), create.acl(), create.ttl(), create.options(), stamp);
        }

        @Override
        public ClientRequest onSetData(Operation on, Operation.SetData set) {
            return new ClientRequest.SetData(set.path(), set.data(), set.version(), set.previous(), stamp);
        }

        @Override
        public ClientRequest onDelete(Operation on, Operation.Delete delete) {
            return new ClientRequest.Delete(delete.path(), delete.version(), delete.previous(), stamp);
        }

        @Override
        public ClientRequest onDeleteSubtree(Operation on, Operation.DeleteSubtree delete) {
            return new ClientRequest.DeleteSubtree(delete.path(), delete.whole(), stamp);
        }

        @Override
        public @Nullable ClientRequest onCheck(Operation on, Operation.Check check) {
            return null;
        }

        @Override
        public @Nullable ClientRequest onRecipe(Operation on, RecipeOperation recipe) {
            return null;
        }

        @Override
        public ClientRequest onSetAcl(Operation on, Operation.SetAcl set) {
            return new ClientRequest.SetAcl(set.path(), set.acl(), set.version(), stamp);
        }
    }
}
