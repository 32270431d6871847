package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TraceParent;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one client's actions to the audit log. Operations are named after the routes of the native API, whichever
 * protocol the client uses. Confined to the connection's event loop.
 */
public final class AuditTrail {
    /** The operation name for resuming an existing session on this connection. */
    private static final String ATTACH = "session.attach";

    /** The operation name for a version check in a multi, which has no route of its own. */
    public static final String CHECK = "znode.check";

    /** The result logged for an operation that was not applied because another operation in the same multi failed. */
    private static final String NOT_APPLIED = "NOT_APPLIED";

    private static final Operation.Handler<Operation, String> NAMES = new OperationNames();

    private final AuditLog log;
    private final String protocol;
    private final String address;
    private final Supplier<List<Identity>> identities;

    /**
     * The memory of this client's audit lines that are reserved or still queued. The event loop adds to this count, and
     * the log thread subtracts each line that it has written.
     */
    private final AtomicLong held = new AtomicLong();

    /** The number of identities in {@link #identitiesText}. */
    private int identityCount = -1;

    private String identitiesText = "[]";
    private @Nullable String trace;

    AuditTrail(AuditLog log, String protocol, InetSocketAddress address, Supplier<List<Identity>> identities) {
        this.log = log;
        this.protocol = protocol;
        this.address = LogText.address(address);
        this.identities = identities;
    }

    /**
     * Whether the audit backlog is small enough for this client to send another audited request. Slowing the client
     * down keeps a flood of requests from overflowing the backlog, which would drop audit lines.
     */
    public boolean hasCapacity() {
        return log.hasCapacity(held.get());
    }

    /** Returns the heap size of a queued audit line that contains this path. */
    public static long lineBytes(String path) {
        return LogThread.LINE_BYTES + (long) Character.BYTES * Math.min(path.length(), LogText.CHARACTERS_MAX);
    }

    /** Reserves memory for a request's audit lines. The caller releases the memory when the request is answered. */
    void reserve(long bytes) {
        held.addAndGet(bytes);
        log.reserve(bytes);
    }

    void release(long bytes) {
        reserve(-bytes);
    }

    /**
     * Sets the trace that all later audit lines will name, until the next call.
     *
     * @param traceParent the request's traceparent, or null if the request is not traced
     */
    public void inTrace(@Nullable String traceParent) {
        trace = traceParent == null ? null : TraceParent.traceOf(traceParent);
    }

    /**
     * Records an operation that changes no znode.
     *
     * @param target the operation's target, possibly untrusted client input; may be empty
     */
    public void done(String operation, String target, @Nullable SessionId session, ServerReply reply) {
        done(operation, target, session, result(reply), zxid(reply));
    }

    /** Records an operation that did not go through the replica. */
    public void done(String operation, String target, String result) {
        write(operation, target, null, result, null, false);
    }

    private void done(
            String operation, String target, @Nullable SessionId session, String result, @Nullable Zxid zxid) {
        write(operation, target, session, result, zxid, true);
    }

    private void write(
            String operation,
            String target,
            @Nullable SessionId session,
            String result,
            @Nullable Zxid zxid,
            boolean admitted) {
        // Audit lines share the string that lists the client's identities. Count that string's memory only when the
        // string has just been rebuilt.
        long bytes = lineBytes(target) + (refreshIdentities() ? (long) Character.BYTES * identitiesText.length() : 0);
        AuditLine line = new AuditLine(
                System.currentTimeMillis(),
                protocol,
                address,
                identitiesText,
                session,
                operation,
                LogText.truncate(target),
                result,
                zxid,
                trace);
        log.write(line, bytes, admitted, held);
    }

    /**
     * Records a request to open a session, or to attach an existing one.
     *
     * @param existing the session to attach; null for a new session
     */
    public void sessionRequested(@Nullable SessionId existing, ServerReply reply) {
        SessionId session = reply instanceof ServerReply.SessionOpened opened ? opened.session() : existing;
        done(existing == null ? Routes.SESSION_OPEN.name() : ATTACH, "", session, reply);
    }

    /** Records a write, with a line for each of its operations. */
    public void written(List<Operation> operations, @Nullable SessionId session, ServerReply reply) {
        Integer failed = reply instanceof ServerReply.Refused refused ? refused.failedOperation() : null;
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            done(
                    nameOf(applied(operation, reply, i)),
                    pathOf(operation, reply, i),
                    session,
                    failed == null || failed == i ? result(reply) : NOT_APPLIED,
                    zxid(reply));
        }
    }

    /** Records a multi in which one operation was rejected before submission, so that none was applied. */
    public void refused(
            List<String> names, List<String> paths, int failed, @Nullable SessionId session, ServerReply reply) {
        for (int i = 0; i < names.size(); i++) {
            done(names.get(i), paths.get(i), session, i == failed ? result(reply) : NOT_APPLIED, zxid(reply));
        }
    }

    /** A put is audited as the create or set that it amounted to; a rejected one as a set. */
    private static Operation applied(Operation operation, ServerReply reply, int index) {
        return operation instanceof RecipeOperation.Put put
                ? put.resolved(!(resultOf(reply, index) instanceof OperationResult.Created))
                : operation;
    }

    private static String nameOf(Operation operation) {
        return String.valueOf(operation.handledBy(NAMES, operation));
    }

    /**
     * Returns the operation's path. If the operation created a sequential znode, the path includes the sequence number.
     */
    private static String pathOf(Operation operation, ServerReply reply, int index) {
        if (reply instanceof ServerReply.Created created) {
            return created.path().value();
        }
        return resultOf(reply, index) instanceof OperationResult.Created created
                ? created.path().value()
                : operation.target();
    }

    private static @Nullable OperationResult resultOf(ServerReply reply, int index) {
        List<OperationResult> results = reply instanceof ServerReply.MultiDone done
                ? done.results()
                : reply instanceof ServerReply.Chosen chosen ? chosen.results() : List.of();
        return index < results.size() ? results.get(index) : null;
    }

    private static String result(ServerReply reply) {
        return reply instanceof ServerReply.Refused refused ? refused.code().name() : "OK";
    }

    private static @Nullable Zxid zxid(ServerReply reply) {
        boolean unknown = reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.OUTCOME_UNKNOWN;
        return unknown || reply.zxid().equals(Zxid.ZERO) ? null : reply.zxid();
    }

    /**
     * Reformats the identities if they have changed. They are only ever added, so comparing the count is enough.
     *
     * @return whether they have changed
     */
    private boolean refreshIdentities() {
        List<Identity> known = identities.get();
        if (known.size() == identityCount) {
            return false;
        }
        identityCount = known.size();
        identitiesText = LogText.identities(known);
        return true;
    }

    private static final class OperationNames implements Operation.Handler<Operation, String> {
        @Override
        public String onCreate(Operation on, Operation.Create operation) {
            return Routes.ZNODE_CREATE.name();
        }

        @Override
        public String onSetData(Operation on, Operation.SetData operation) {
            return Routes.ZNODE_SET.name();
        }

        @Override
        public String onDelete(Operation on, Operation.Delete operation) {
            return Routes.ZNODE_DELETE.name();
        }

        @Override
        public String onDeleteSubtree(Operation on, Operation.DeleteSubtree operation) {
            return Routes.SUBTREE_DELETE.name();
        }

        @Override
        public String onCheck(Operation on, Operation.Check operation) {
            return CHECK;
        }

        @Override
        public String onSetAcl(Operation on, Operation.SetAcl operation) {
            return Routes.ACL_SET.name();
        }

        @Override
        public String onRecipe(Operation on, RecipeOperation operation) {
            return operation.name();
        }
    }
}
