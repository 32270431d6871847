package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;

/** Identifies the request that a reply belongs to. The replica passes the handle back to the host with the reply. */
public interface ReplyHandle {
    /**
     * Receives the request's single reply. Called on the replica's thread, so it must not block.
     *
     * @param applied the newest zxid that the client may be shown. If the client is a ZooKeeper client, all of its
     *     watch events up to this zxid have already been sent
     */
    void deliver(ServerReply reply, Zxid applied);
}
