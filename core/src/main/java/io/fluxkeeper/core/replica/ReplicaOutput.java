package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplyHandle;

/** What the parts of a replica may say to the outside. */
interface ReplicaOutput {
    void reply(ReplyHandle handle, ServerReply reply);

    /** To a read: behind earlier ones of that connection, and once the values in it are there. */
    void answer(Caller to, ServerReply reply);

    /** @param applied what the client may know of by now */
    void replyInLine(long connection, ReplyHandle handle, ServerReply reply, Zxid applied);

    /** To a peer by that link, at once; it promises nothing of this disk. */
    void tell(PeerId to, long link, ReplicaMessage message);

    /** As {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.WouldRefuse} has it. */
    void wouldRefuse(String who, String what, boolean first);

    /** As {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.QuotaReached} has it. */
    void quotaReached(String path, String what);

    /** See {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.LimitReached}. */
    void limitReached(String message);

    /** As {@link io.fluxkeeper.core.replica.contract.ReplicaEffect.SessionExpired} has it. */
    void sessionExpired(SessionId session, Zxid zxid);

    void closeConnection(long connection, String reason);
}
