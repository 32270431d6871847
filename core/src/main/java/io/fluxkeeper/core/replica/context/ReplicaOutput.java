package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplyHandle;

/** The outputs available to the components of a replica. */
public interface ReplicaOutput {
    void reply(ReplyHandle handle, ServerReply reply);

    /**
     * Replies to a read. The reply is sent once its blobs are loaded and the connection's earlier reads have been
     * answered.
     */
    void answer(Caller to, ServerReply reply);

    /**
     * Replies to a ZooKeeper client. The reply is sent after all earlier replies and events on the connection.
     *
     * @param applied the newest zxid that the client may be shown
     */
    void replyInOrder(long connection, ReplyHandle handle, ServerReply reply, Zxid applied);

    /** Sends a message to a peer over that link, without waiting for the journal to sync. */
    void send(PeerId to, long link, ReplicaMessage message);

    /**
     * Reports a request that succeeded only because ACLs are not enforced. See
     * {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.WouldRefuse}.
     */
    void wouldRefuse(String who, String what, boolean first);

    /**
     * Reports that a subtree has reached or exceeded its quota. See
     * {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.QuotaReached}.
     */
    void quotaReached(String path, String what);

    /** Logs a warning for the operator. */
    void warn(String message);

    /**
     * Reports a session expiry that this peer proposed as leader. See
     * {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.SessionExpired}.
     */
    void sessionExpired(SessionId session, Zxid zxid);

    void closeConnection(long connection, String reason);
}
