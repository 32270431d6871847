package io.fluxkeeper.server.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.request.RequestKinds;
import io.fluxkeeper.core.watch.WatchedEvent.Kind;
import io.fluxkeeper.server.load.LoadRequest;
import io.netty.channel.EventLoop;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request in flight. This object has two roles. The replica delivers its reply to it as a {@link ReplyHandle}, and
 * the event loop then runs it as a task to send the response. Confined to the connection's event loop, except for
 * {@link #deliver}.
 */
final class PendingRequest implements ReplyHandle, Runnable, LoadRequest {
    final RouteTable.RouteEntry route;

    /** The decoded request; null if the request is a malformed write (see {@link #invalid}). */
    final @Nullable ClientRequest request;

    /** The request's total size on the wire. */
    final int bytes;

    /** The memory charged for the request until the replica has answered it. */
    long cost;

    final long startNanos;

    /** The request's traceparent; null if the request is not traced. */
    final @Nullable String traceParent;

    private final ClientRequestProcessor processor;
    private final @Nullable Invalid invalid;
    private final ResponseSink sink;
    private final int number;

    /** The replica's reply. The replica thread sets this field before it hands this object to the event loop. */
    private @Nullable ServerReply reply;

    /**
     * A malformed write whose cxid could still be read. The replica rejects the write and consumes the cxid, so that
     * the session's later writes are not blocked by a gap.
     */
    record Invalid(WriteStamp stamp, ErrorCode code, String message) {}

    /** The destination of responses. */
    interface ResponseSink {
        /** Discards the response. */
        ResponseSink NONE = new ResponseSink() {
            @Override
            public boolean isCancelled() {
                return true;
            }

            @Override
            public void answered(int number, ServerReply answer) {}
        };

        /** Whether responses are no longer wanted. */
        boolean isCancelled();

        /**
         * Delivers a response.
         *
         * @param number the request number that was supplied with the request
         */
        void answered(int number, ServerReply answer);
    }

    PendingRequest(
            ClientRequestProcessor processor,
            RouteTable.RouteEntry route,
            ClientRequest request,
            int bytes,
            long startNanos,
            @Nullable String traceParent,
            ResponseSink sink,
            int number) {
        this(processor, route, request, null, bytes, startNanos, traceParent, sink, number);
    }

    PendingRequest(
            ClientRequestProcessor processor,
            RouteTable.RouteEntry route,
            Invalid invalid,
            int bytes,
            long startNanos,
            @Nullable String traceParent,
            ResponseSink sink,
            int number) {
        this(processor, route, null, invalid, bytes, startNanos, traceParent, sink, number);
    }

    private PendingRequest(
            ClientRequestProcessor processor,
            RouteTable.RouteEntry route,
            @Nullable ClientRequest request,
            @Nullable Invalid invalid,
            int bytes,
            long startNanos,
            @Nullable String traceParent,
            ResponseSink sink,
            int number) {
        this.processor = processor;
        this.route = route;
        this.request = request;
        this.invalid = invalid;
        this.bytes = bytes;
        this.startNanos = startNanos;
        this.sink = sink;
        this.number = number;
        this.traceParent = traceParent;
    }

    /**
     * Whether this is a write with a cxid. The replica completes and answers such a write even after the client's
     * connection has closed.
     */
    boolean isNumbered() {
        return invalid != null || request instanceof ClientRequest.WriteRequest write && write.stamp() != null;
    }

    /** Whether the request waits for a quorum to persist it. */
    @Override
    public boolean isWrite() {
        return invalid != null
                || request instanceof ClientRequest.WriteRequest
                || request instanceof ClientRequest.OpenSession;
    }

    @Override
    public Kind loadKind() {
        return isWrite() ? Kind.WRITE : request instanceof ClientRequest.ReadRequest ? Kind.READ : Kind.OTHER;
    }

    @Override
    public String loadPath() {
        return request == null ? "" : RequestKinds.pathOf(request);
    }

    /** Returns the session and cxid of a malformed write, or null for any other request. */
    @Nullable WriteStamp stamp() {
        return invalid == null ? null : invalid.stamp();
    }

    /** Builds the replica's input for this request. */
    ReplicaInput input(byte[] freshPassword) {
        ConnectionServices connection = processor.connection;
        ClientRequest clientRequest = request;
        if (clientRequest != null) {
            return new ReplicaInput.Requested(
                    connection.number, this, clientRequest, freshPassword, connection.identities.known());
        }
        Invalid why = Objects.requireNonNull(invalid);
        return new ReplicaInput.InvalidWrite(connection.number, this, why.stamp(), why.code(), why.message());
    }

    @Override
    public void deliver(ServerReply answer, Zxid applied) {
        reply = answer;
        processor.connection.outbox.add(this);
    }

    /** Runs on the event loop once the replica has replied. */
    @Override
    public void run() {
        ServerReply answer = reply;
        if (answer == null) {
            return;
        }
        reply = null; // ignore a duplicate run
        if (route.aboutPeer() && request != null) {
            ConnectionServices connection = processor.connection;
            connection
                    .listener
                    .queries()
                    .complete(request, answer, connection.identities.known())
                    .subscribe(this::finishOnLoop);
        } else {
            finish(answer);
        }
    }

    private void finishOnLoop(ServerReply answer) {
        EventLoop loop = processor.connection.channel.eventLoop();
        if (loop.inEventLoop()) {
            finish(answer);
        } else {
            loop.execute(() -> finish(answer));
        }
    }

    private void finish(ServerReply answer) {
        try {
            processor.answered(this, answer);
        } catch (RuntimeException | LinkageError defect) { // the load statistics measure the reply's contents
            processor.connection.onSendFailure(defect);
            return;
        }
        if (sink.isCancelled() || processor.connection.isClosing()) { // skip encoding a response that will not be read
            processor.discard(answer);
        } else {
            answer(answer);
        }
        processor.sent(answer);
    }

    private void answer(ServerReply answer) {
        try {
            sink.answered(number, answer);
        } catch (RuntimeException | LinkageError defect) {
            processor.connection.onSendFailure(defect);
        }
    }

    /**
     * Rejects a request that failed asynchronously before it reached the replica, such as a failed authentication. Runs
     * on the event loop.
     */
    void refused(ServerReply.Refused refused) {
        processor.recordOutcome(this, refused);
        if (!sink.isCancelled()) {
            answer(refused);
        }
    }
}
