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

    /** Whether the client expects ZooKeeper's errors where the native API has others. */
    default boolean isZooKeeperClient() {
        return false;
    }
}
