package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.znode.Identity;
import java.util.List;

/** The sender of a request. */
public interface Caller {
    /** The connection on which the request arrived. */
    long connection();

    /** Receives the request's single reply. */
    ReplyHandle handle();

    /** The client's authenticated identities. */
    List<Identity> identities();

    /**
     * Whether the client uses the ZooKeeper protocol. Such a client expects ZooKeeper's error codes, which differ from
     * the native API's in some cases.
     */
    default boolean isZooKeeperClient() {
        return false;
    }
}
