package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;

/** Identifies the request that a reply belongs to. The replica passes the handle back to the host with the reply. */
public interface ReplyHandle {
    /**
     * Receives the request's single reply. Called on the replica's thread, so it must not block.
     *
     * @param applied the newest zxid that the client may be shown; a ZooKeeper client has been sent all events up to it
     */
    void deliver(ServerReply reply, Zxid applied);
}
