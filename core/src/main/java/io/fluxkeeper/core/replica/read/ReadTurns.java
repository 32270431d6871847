package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.Caller;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads that take long to answer. Connections take turns, and each connection's reads are answered in order. */
final class ReadTurns<Q extends ClientRequest.ReadRequest> {
    record Pending<Q>(Caller from, Q request) {}

    private final ReplicaContext context;
    private final ResponseBudget responseBudget;
    private final Map<Long, ArrayDeque<Pending<Q>>> byConnection = new HashMap<>();

    /** The connections whose oldest read is ready to run, in the order in which they will be served. */
    private final Set<Long> ready = new LinkedHashSet<>();

    private int size;

    ReadTurns(ReplicaContext context, ResponseBudget responseBudget) {
        this.context = context;
        this.responseBudget = responseBudget;
    }

    int size() {
        return size;
    }

    int sizeOf(long connection) {
        ArrayDeque<Pending<Q>> queue = byConnection.get(connection);
        return queue == null ? 0 : queue.size();
    }

    void add(Caller from, Q request) {
        ArrayDeque<Pending<Q>> queue = byConnection.computeIfAbsent(from.connection(), first -> new ArrayDeque<>());
        if (queue.isEmpty()) {
            ready.add(from.connection());
        }
        queue.add(new Pending<>(from, request));
        size++;
    }

    void connectionClosed(long connection) {
        size -= sizeOf(connection);
        byConnection.remove(connection);
        ready.remove(connection);
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Starts the turn of the next connection, and returns that connection. */
    long nextTurn() {
        long connection = ready.iterator().next();
        ready.remove(connection);
        return connection;
    }

    /**
     * Returns the connection's oldest read if it may go on. Otherwise returns null, and the turn is over: the connection has
     * closed, must wait for the response budget, or has been sent an error. Call before every step, because the ACL may have changed.
     *
     * @param at returns the zxid that a request names, or null
     */
    @Nullable Pending<Q> current(long connection, Function<Q, @Nullable Zxid> at) {
        ArrayDeque<Pending<Q>> queue = byConnection.get(connection);
        if (queue == null) {
            return null;
        }
        if (!responseBudget.hasCapacityFor(connection)) {
            responseBudget.await(connection, () -> ready.add(connection));
            return null;
        }
        Pending<Q> read = queue.element();
        Refused rejection = check(read, at.apply(read.request()));
        if (rejection != null) {
            answer(connection, rejection);
            return null;
        }
        return read;
    }

    private @Nullable Refused check(Pending<Q> read, @Nullable Zxid at) {
        Zxid applied = context.state.applied();
        if (!context.mayRead(read.from().connection())) {
            return Refused.of(applied, ErrorCode.NOT_SERVING, ReadProcessor.NOT_SERVING);
        }
        if (at != null && at.isAfter(applied)) {
            return Refused.of(
                    applied,
                    ErrorCode.BAD_ARGUMENTS,
                    "zxid " + at + " is in the future: the last applied zxid is " + applied);
        }
        return context.state.read(read.request(), 0, read.from().identities()) instanceof Refused denied
                ? denied
                : null;
    }

    /** Answers the connection's oldest read, which ends its turn. */
    void answer(long connection, ServerReply reply) {
        ArrayDeque<Pending<Q>> queue = Objects.requireNonNull(byConnection.get(connection));
        Caller from = queue.remove().from();
        size--;
        if (queue.isEmpty()) {
            byConnection.remove(connection);
        } else {
            ready.add(connection);
        }
        responseBudget.charge(connection, reply);
        context.output.answer(from, reply);
    }

    /** Ends the turn with an error that makes the client try another peer. */
    void failToRead(long connection, String log) {
        answer(
                connection,
                Refused.of(
                        context.state.applied(),
                        ErrorCode.NOT_SERVING,
                        "this peer currently cannot read its " + log + "; try another peer"));
    }
}
