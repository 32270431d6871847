package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.server.audit.RequestObservers;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.RequestBudget;
import io.fluxkeeper.server.front.RequestCost;
import io.fluxkeeper.server.front.RequestOutcomes;
import io.fluxkeeper.server.load.LoadRequest;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Processes a connection's requests, whether they arrive on separate RSocket streams or on the pipeline. Checks each
 * request against the limits, submits it to the replica, and tracks it until it is answered. Confined to the
 * connection's event loop.
 */
final class ClientRequestProcessor {
    private static final byte[] NO_PASSWORD = {};

    final ConnectionServices connection;
    private final FrontConnection client;
    private final ClientServices listener;
    private final RequestBudget.ConnectionShare budget;
    private final @Nullable RequestAudit audit;
    private final RequestOutcomes<PendingRequest> outcomes;
    private final @Nullable RequestObservations observations;

    private int unanswered;

    /**
     * The one pending heartbeat that is exempt from the request budget, or null. The exemption keeps a session from
     * expiring just because other requests have filled the budget.
     */
    private @Nullable PendingRequest freeHeartbeat;

    /** The number of requests received. Written only on the event loop, and read by any thread. */
    private final AtomicLong received = new AtomicLong();

    /** Whether a user authentication is in progress. */
    private boolean authenticating;

    private boolean readOnly;

    /** The total {@link ResponseSize} of the responses sent since the last report to the replica. */
    private long sentBytes;

    /**
     * Creates the processor of one connection.
     *
     * @param client the connection that this processor belongs to
     */
    ClientRequestProcessor(ConnectionServices connection, FrontConnection client) {
        this.client = client;
        this.connection = connection;
        this.listener = connection.listener;
        this.budget = listener.unanswered().open(connection.unsent.meter);
        RequestObservers requestObservers = listener.front().requestObservers();
        this.observations = requestObservers.observations() == null
                ? null
                : new RequestObservations(requestObservers.observations());
        this.audit = connection.trail == null ? null : new RequestAudit(connection.trail);
        this.outcomes = new RequestOutcomes<>(
                client,
                listener.metrics().requests(),
                connection.load,
                requestObservers.slow(),
                listener.front().limitLog(),
                audit);
    }

    /**
     * Decodes a request and submits it to the replica. Either its response or an error is always delivered.
     *
     * @param reader decodes the request's data
     * @param size the request's total size on the wire
     * @param traceParent null if the request is not traced
     * @param number the request number, which is passed back with the response
     */
    void handle(
            RSocketRequestReader reader,
            RouteTable.RouteEntry route,
            int size,
            ByteBuf data,
            long startNanos,
            @Nullable String traceParent,
            PendingRequest.ResponseSink sink,
            int number) {
        if (!admit(route, startNanos, sink, number)) {
            return;
        }
        int begin = data.readerIndex();
        PendingRequest pending;
        try {
            route.requireResponse();
            pending = new PendingRequest(
                    this, route, reader.read(route, size, data), size, startNanos, traceParent, sink, number);
        } catch (MalformedRequestException malformed) {
            PendingRequest.Invalid numbered = reader.asInvalidWrite(route, data.readerIndex(begin), malformed);
            if (numbered == null) {
                ServerReply.Refused unread = connection.refuse(route, malformed, size, startNanos);
                if (audit != null) {
                    audit.malformed(route, unread);
                }
                sink.answered(number, unread);
                return;
            }
            pending = new PendingRequest(this, route, numbered, size, startNanos, traceParent, sink, number);
        }
        begin(pending, sink, number);
    }

    /** Submits the write with which a {@code lock} or {@code consume} stream starts. */
    void handleStreamWrite(
            RouteTable.RouteEntry route,
            ClientRequest.Multi write,
            int size,
            long startNanos,
            PendingRequest.ResponseSink sink) {
        if (admit(route, startNanos, sink, 0)) {
            begin(new PendingRequest(this, route, write, size, startNanos, null, sink, 0), sink, 0);
        }
    }

    /** Consumes the cxid of a malformed stream request. The caller sends the error. */
    void consumeCxid(RouteTable.RouteEntry route, PendingRequest.Invalid invalid, long startNanos) {
        PendingRequest.ResponseSink sink = PendingRequest.ResponseSink.NONE;
        if (admit(route, startNanos, sink, 0)) {
            begin(new PendingRequest(this, route, invalid, 0, startNanos, null, sink, 0), sink, 0);
        }
    }

    /** Counts a request. Returns false after rejecting it, if the audit log has a backlog. */
    private boolean admit(RouteTable.RouteEntry route, long startNanos, PendingRequest.ResponseSink sink, int number) {
        received.lazySet(received.getPlain() + 1);
        ServerReply.Refused throttled = audit == null ? null : audit.throttle(route);
        if (throttled != null) {
            listener.metrics().answered(route, throttled, startNanos);
            connection.load.record(LoadRequest.UNDECODED, 0, true, startNanos);
            sink.answered(number, throttled);
        }
        return throttled == null;
    }

    private void begin(PendingRequest pending, PendingRequest.ResponseSink sink, int number) {
        if (observations != null) {
            observations.begin(pending);
        }
        ServerReply.Refused refused = submit(pending);
        if (refused != null) {
            recordOutcome(pending, refused);
            sink.answered(number, refused);
        }
    }

    boolean isReadOnly() {
        return readOnly;
    }

    /** The number of requests since the connection was opened. */
    long count() {
        return received.get();
    }

    /**
     * Checks the limits and the authentication, and submits the request.
     *
     * @return the error, or null if the response will follow later
     */
    private ServerReply.@Nullable Refused submit(PendingRequest pending) {
        if (unanswered >= listener.limits().requestsMax()) {
            return RequestRejectedException.reply(
                    ErrorCode.TOO_BUSY,
                    "this connection has reached its limit of "
                            + listener.limits().requestsMax()
                            + " unanswered requests; wait for responses before sending more (requestsMax)");
        }
        if (connection.unsent.isFull() && !(pending.request instanceof ClientRequest.Heartbeat)) {
            return RequestRejectedException.reply(
                    ErrorCode.TOO_BUSY,
                    "this connection has too many unread responses; read them before sending more requests"
                            + " (unsentBytesHigh)");
        }
        String noMemory = connection.ticket.chargeIdentities(connection.identities.known());
        if (noMemory != null) {
            connection.channel.eventLoop().execute(() -> connection.close(noMemory));
            return RequestRejectedException.reply(ErrorCode.TOO_BUSY, noMemory);
        }
        if (pending.request instanceof ClientRequest.Authenticate authenticate) {
            if (authenticate.scheme().equals(Users.SCHEME)
                    || authenticate.scheme().equals(Users.PASSWORD_SCHEME)) {
                return authenticateUser(pending, authenticate);
            }
            if (!connection.identities.authenticate(authenticate.scheme(), authenticate.proof())) {
                return rejectCredential(connection.identities.failureMessage(authenticate.scheme()));
            }
        }
        // Without a quorum, users can authenticate only after the connection has become read-only.
        ServerReply.Refused unauthenticated = pending.request instanceof ClientRequest.BeginReadOnly
                ? null
                : connection.checkRequiredAuthentication();
        if (unauthenticated != null) {
            return unauthenticated;
        }
        return sendToReplica(pending);
    }

    private ServerReply.@Nullable Refused sendToReplica(PendingRequest pending) {
        boolean free = freeHeartbeat == null && pending.request instanceof ClientRequest.Heartbeat;
        int identityBytes = connection.ticket.identityBytes();
        pending.cost = free
                ? 0
                : (long) RequestCost.base(pending.bytes, identityBytes)
                        + RequestCost.decoded(pending.request, identityBytes);
        if (!budget.tryAcquire(pending.cost, pending.isNumbered())) {
            return RequestRejectedException.reply(
                    ErrorCode.TOO_BUSY,
                    "too busy: this peer has " + listener.unanswered().counted()
                            + " bytes of unanswered requests; try again later (unansweredBytesMax)");
        }
        boolean opens = pending.request instanceof ClientRequest.OpenSession open && open.session() == null;
        byte[] password = opens ? listener.front().passwords().next() : NO_PASSWORD;
        if (!connection.offer(pending.input(password))) {
            budget.release(pending.cost, pending.isNumbered());
            return RequestRejectedException.mailboxFull();
        }
        if (free) {
            freeHeartbeat = pending;
        }
        unanswered++;
        if (audit != null) {
            audit.submitted(pending);
        }
        return null;
    }

    /**
     * Starts authenticating a user. Until the authentication completes, other requests run with the client's previous
     * identities.
     *
     * @return an error if another authentication is in progress, otherwise null
     */
    private ServerReply.@Nullable Refused authenticateUser(
            PendingRequest pending, ClientRequest.Authenticate authenticate) {
        if (authenticating) {
            return RequestRejectedException.reply(
                    ErrorCode.TOO_BUSY,
                    "another authentication is in progress on this connection; wait for its response");
        }
        authenticating = true;
        unanswered++;
        Consumer<ServerReply.@Nullable Refused> then = why -> {
            authenticating = false;
            unanswered--;
            ServerReply.Refused refused = why == null
                    ? sendToReplica(pending)
                    : why.code() == ErrorCode.NO_AUTH ? rejectCredential(why.message()) : why;
            if (refused != null) {
                pending.refused(refused);
            }
        };
        if (authenticate.scheme().equals(Users.SCHEME)) {
            listener.front().users().authenticate(client, authenticate.proof(), then);
        } else {
            new PasswordLogin(listener.front(), client, authenticate.proof(), then).begin();
        }
        return null;
    }

    /**
     * Returns a NO_AUTH error and schedules the connection to be closed. Closing slows down clients that guess
     * credentials.
     */
    private ServerReply.Refused rejectCredential(String why) {
        connection.channel.eventLoop().execute(() -> connection.close(why));
        return RequestRejectedException.reply(ErrorCode.NO_AUTH, why);
    }

    /** Releases the budget of a request that the replica has answered, whether or not the response is still wanted. */
    void answered(PendingRequest pending, ServerReply answer) {
        if (pending == freeHeartbeat) {
            freeHeartbeat = null;
        } else if (pending.request instanceof ClientRequest.BeginReadOnly && answer instanceof ServerReply.Synced) {
            readOnly = true;
        }
        unanswered--;
        budget.release(pending.cost, pending.isNumbered());
        recordOutcome(pending, answer);
    }

    /** Records a finished request in metrics, logs and traces. The caller sends the response. */
    void recordOutcome(PendingRequest pending, ServerReply answer) {
        long took = System.nanoTime() - pending.startNanos;
        outcomes.record(
                pending, pending.route.index(), pending.bytes, pending.traceParent, answer, pending.startNanos, took);
        if (observations != null) {
            observations.answered(pending, answer);
        }
    }

    /**
     * Discards a response that is no longer wanted. If the response is a page of children, the replica may be keeping
     * the full listing to serve the later pages. This method then tells the replica to release that listing.
     */
    void discard(ServerReply answer) {
        if (answer instanceof ServerReply.ChildNames names && names.pin() != null) {
            ClientRequest unpin = new ClientRequest.Unpin(names.pin());
            connection.lane.send(new ReplicaInput.Requested(
                    connection.number, (unpinned, applied) -> {}, unpin, NO_PASSWORD, connection.identities.known()));
        }
    }

    /**
     * Called when a response has been sent or discarded. The replica counts the response's size against this connection
     * until the size is reported back. That report is delayed while the connection is congested.
     */
    void sent(ServerReply answer) {
        long bytes = ResponseSize.counted(answer);
        if (bytes > 0) {
            sentBytes += bytes;
            connection.outbox.flushLater(this::returnResponseCredit); // runs after the pipeline's flush
        }
    }

    void returnResponseCredit() {
        if (sentBytes > 0 && !connection.unsent.isCongested()) {
            connection.sendUrgent(new ReplicaInput.ResponsesSent(connection.number, sentBytes));
            sentBytes = 0;
        }
    }

    /**
     * Called when the connection has closed.
     *
     * @return an action that releases the requests' memory; run it after the replica has dropped the requests
     */
    Runnable close() {
        if (audit != null) {
            audit.closed();
        }
        if (observations != null) {
            observations.closed();
        }
        return budget.close();
    }
}
