package io.fluxkeeper.server.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request in flight. It is both the handle that the replica replies to, and the task that then sends the response on
 * the event loop. Confined to the connection's event loop, except for {@link #deliver}.
 */
final class PendingRequest implements ReplyHandle, Runnable {
    final RouteTable.Entry route;

    /** Null if {@link #invalid} is set. */
    final @Nullable ClientRequest request;

    /** The request's total size on the wire. */
    final int bytes;

    /** The memory charged for the request while the replica has it. */
    long cost;

    final long startNanos;

    /** Null if the request is not traced. */
    final @Nullable String traceParent;

    private final RequestDesk desk;
    private final @Nullable Invalid invalid;
    private final Asker asker;
    private final int number;

    /** Written by the replica thread before it hands this object to the event loop. */
    private @Nullable ServerReply reply;

    /** A malformed write that carries a cxid. The replica rejects it under that cxid. */
    record Invalid(WriteStamp stamp, ErrorCode code, String message) {}

    /** The destination of responses. */
    interface Asker {
        /** Whether responses are no longer wanted. */
        boolean isGone();

        /** @param number the request number that was supplied with the request */
        void answered(int number, ServerReply answer);
    }

    PendingRequest(
            RequestDesk desk,
            RouteTable.Entry route,
            ClientRequest request,
            int bytes,
            long startNanos,
            @Nullable String traceParent,
            Asker asker,
            int number) {
        this(desk, route, request, null, bytes, startNanos, traceParent, asker, number);
    }

    PendingRequest(
            RequestDesk desk,
            RouteTable.Entry route,
            Invalid invalid,
            int bytes,
            long startNanos,
            @Nullable String traceParent,
            Asker asker,
            int number) {
        this(desk, route, null, invalid, bytes, startNanos, traceParent, asker, number);
    }

    private PendingRequest(
            RequestDesk desk,
            RouteTable.Entry route,
            @Nullable ClientRequest request,
            @Nullable Invalid invalid,
            int bytes,
            long startNanos,
            @Nullable String traceParent,
            Asker asker,
            int number) {
        this.desk = desk;
        this.route = route;
        this.request = request;
        this.invalid = invalid;
        this.bytes = bytes;
        this.startNanos = startNanos;
        this.asker = asker;
        this.number = number;
        this.traceParent = traceParent;
    }

    /**
     * Whether this is a write with a cxid, which the replica completes and answers even after its connection has
     * closed.
     */
    boolean isNumbered() {
        return invalid != null || request instanceof ClientRequest.WriteRequest write && write.stamp() != null;
    }

    /** Whether the request waits for a quorum to persist it. */
    boolean isWrite() {
        return invalid != null
                || request instanceof ClientRequest.WriteRequest
                || request instanceof ClientRequest.OpenSession;
    }

    /** The path of the request's first znode, or empty if it has none. */
    String path() {
        if (request instanceof ClientRequest.TreeWrite write) {
            return write.operations().get(0).target();
        }
        ZnodePath subject = request instanceof ClientRequest.ReadRequest read ? read.subject() : null;
        return subject == null ? "" : subject.value();
    }

    /** The stamp of an invalid write, or null for any other request. */
    @Nullable WriteStamp stamp() {
        return invalid == null ? null : invalid.stamp();
    }

    /** Builds the replica's input for this request. */
    ReplicaInput input(byte[] freshPassword) {
        ConnectionServices connection = desk.connection;
        ClientRequest asked = request;
        if (asked != null) {
            return new ReplicaInput.Requested(
                    connection.number, this, asked, freshPassword, connection.identities.known());
        }
        Invalid why = Objects.requireNonNull(invalid);
        return new ReplicaInput.InvalidWrite(connection.number, this, why.stamp(), why.code(), why.message());
    }

    @Override
    public void deliver(ServerReply answer, Zxid applied) {
        reply = answer instanceof ServerReply.Status status ? withConnections(status) : answer;
        desk.connection.outbox.gather(this);
    }

    /** Fills in the connection count, which the replica does not know. */
    private ServerReply.Status withConnections(ServerReply.Status status) {
        return new ServerReply.Status(
                status.zxid(),
                status.peer(),
                status.role(),
                status.epoch(),
                status.leader(),
                status.serving(),
                status.lastLogged(),
                status.sessions(),
                desk.connection.listener.port().connections(),
                status.watches(),
                status.znodes(),
                status.version(),
                status.note());
    }

    /** Runs on the event loop once the replica has replied. */
    @Override
    public void run() {
        ServerReply answer = reply;
        if (answer == null) {
            return;
        }
        answer = PeerAnswers.complete(answer, request, desk.connection.listener);
        reply = null; // ignore a duplicate run
        desk.answered(this, answer);
        if (asker.isGone() || desk.connection.isClosing()) { // skip encoding a response that will not be read
            desk.unwanted(answer);
        } else {
            answer(answer);
        }
        desk.sent(answer);
    }

    private void answer(ServerReply answer) {
        try {
            asker.answered(number, answer);
        } catch (RuntimeException | LinkageError defect) {
            desk.connection.cannotSend(defect);
        }
    }

    /** Rejects an accepted request that will not reach the replica after all. Runs on the event loop. */
    void refused(ServerReply.Refused refused) {
        desk.over(this, refused);
        if (!asker.isGone()) {
            answer(refused);
        }
    }
}
