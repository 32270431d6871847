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
 * A request with the place for its answer: the handle that the replica answers, and the task that the event loop then
 * runs. Everything happens on the connection's event loop except {@link #deliver}.
 */
final class PendingRequest implements ReplyHandle, Runnable {
    final RouteTable.Entry route;

    /** Null when {@link #invalid} is there. */
    final @Nullable ClientRequest request;

    /** Of everything that belongs to the request. */
    final int bytes;

    /** What it is charged while the replica has it. */
    long cost;

    final long startNanos;

    /** Null if it belongs to no trace. */
    final @Nullable String traceParent;

    private final RequestDesk desk;
    private final @Nullable Invalid invalid;
    private final Asker asker;
    private final int number;

    /** Written by the replica thread before it hands this object to the event loop. */
    private @Nullable ServerReply reply;

    /** A numbered write that cannot be carried out: the replica refuses it under its number. */
    record Invalid(WriteStamp stamp, ErrorCode code, String message) {}

    /** Where answers go. */
    interface Asker {
        /** Whether they are no longer wanted. */
        boolean isGone();

        /** @param number of the request, as the asker gave it */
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

    /** A write that the replica carries on when its connection is closed, and then answers all the same. */
    boolean isNumbered() {
        return invalid != null || request instanceof ClientRequest.WriteRequest write && write.stamp() != null;
    }

    /** Whether it waits for the disks of several peers. */
    boolean isWrite() {
        return invalid != null
                || request instanceof ClientRequest.WriteRequest
                || request instanceof ClientRequest.OpenSession;
    }

    /** The znode that it is about, the first of several; empty for none. */
    String path() {
        if (request instanceof ClientRequest.TreeWrite write) {
            return write.operations().get(0).target();
        }
        ZnodePath subject = request instanceof ClientRequest.ReadRequest read ? read.subject() : null;
        return subject == null ? "" : subject.value();
    }

    /** Of one that cannot be carried out. */
    @Nullable WriteStamp stamp() {
        return invalid == null ? null : invalid.stamp();
    }

    /** What the replica is told. */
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

    /** The replica knows sessions; how many connections there are is known here. */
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

    /** On the event loop, once the replica has answered. */
    @Override
    public void run() {
        ServerReply answer = reply;
        if (answer == null) {
            return;
        }
        answer = PeerAnswers.complete(answer, request, desk.connection.listener);
        reply = null; // a second answer is none
        desk.answered(this, answer);
        if (asker.isGone() || desk.connection.isClosing()) { // a large answer is not worth encoding then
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

    /** On the event loop: it was accepted, and the replica does not get it after all. */
    void refused(ServerReply.Refused refused) {
        desk.over(this, refused);
        if (!asker.isGone()) {
            answer(refused);
        }
    }
}
