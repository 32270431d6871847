package io.fluxkeeper.core.replica.fifo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.replica.session.Attachments.Attachment;
import io.fluxkeeper.core.replica.session.SessionProcessor;
import io.fluxkeeper.core.replica.write.RequestedWrite;
import io.fluxkeeper.core.replica.write.WriteProcessor;
import org.jspecify.annotations.Nullable;

/**
 * Submits the session requests and writes of ZooKeeper clients. It does not check for shutdown, because the queue did
 * when the request arrived.
 */
public final class FifoSessions {
    private final ReplicaContext context;
    private final Attachments attachments;
    private final SessionProcessor sessions;
    private final WriteProcessor writes;

    public FifoSessions(
            ReplicaContext context, Attachments attachments, SessionProcessor sessions, WriteProcessor writes) {
        this.context = context;
        this.attachments = attachments;
        this.sessions = sessions;
        this.writes = writes;
    }

    void open(Caller caller, ClientRequest.OpenSession request, byte[] password) {
        SessionId session = request.session();
        if (session != null) {
            writes.attachAtZooKeeperPort(caller, session, password);
        } else {
            writes.open(caller, request, password);
        }
    }

    void heartbeat(ReplyHandle handle, SessionId session) {
        sessions.heartbeat(handle, session);
    }

    void write(Caller caller, WriteStamp stamp, RequestedWrite write) {
        Attachment attachment = attachedOrAnswer(caller, stamp);
        if (attachment != null) {
            writes.write(caller, stamp, attachment, write);
        }
    }

    void close(Caller caller, WriteStamp stamp) {
        Attachment attachment = attachedOrAnswer(caller, stamp);
        if (attachment != null) {
            writes.close(caller, stamp, attachment);
        }
    }

    boolean isAttached(long connection, SessionId session) {
        return attachments.findOn(session, connection) != null;
    }

    /** Whether the session is attached on that connection. If so, also marks the session as active. */
    boolean touchIfAttached(long connection, SessionId session) {
        Attachment attachment = attachments.findOn(session, connection);
        if (attachment != null) {
            sessions.touch(attachment);
        }
        return attachment != null;
    }

    /** Returns the session's attachment. If the session has moved or the write was applied, replies and returns null. */
    private @Nullable Attachment attachedOrAnswer(Caller caller, WriteStamp stamp) {
        Attachment attachment = attachments.findOn(stamp.session(), caller.connection());
        ServerReply reply = attachment == null
                ? ServerReply.Refused.of(
                        context.state.applied(),
                        ErrorCode.UNKNOWN_SESSION,
                        "the session has moved to another connection")
                : context.state.recordedReply(stamp.session(), stamp.cxid());
        if (reply == null) {
            return attachment;
        }
        context.output.reply(caller.handle(), reply);
        return null;
    }
}
