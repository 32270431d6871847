package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.znode.Identity;
import io.netty.channel.Channel;
import java.util.List;

/** A client connection of any protocol. Confined to its event loop. */
public interface FrontConnection {
    /** Identifies the connection to the replica; never reused. */
    long number();

    Channel channel();

    /** Returns the client's protocol: {@code fluxkeeper} or {@code zookeeper}. Thread-safe. */
    String protocol();

    /** When the connection was opened, in epoch milliseconds. Thread-safe. */
    long sinceMillis();

    /** The number of requests that the client has sent. Thread-safe. */
    default long requests() {
        return 0;
    }

    /** All identities that the client has authenticated as. Thread-safe. */
    default List<Identity> identityList() {
        return identities().known();
    }

    /** The client's authentication state. */
    Identities identities();

    /** Whether the replica has made this connection read-only, which it then stays. */
    default boolean isReadOnly() {
        return false;
    }

    /** Collects the replica's output for this connection. */
    Outbox outbox();

    /**
     * Reports that these items of a cancelled stream will not be sent. Native protocol only; runs on the event loop.
     */
    default void dropped(List<WatchItem> items) {
        throw new IllegalStateException("connection " + number() + " has no streams");
    }

    /** Sends watch events. ZooKeeper protocol only; runs on the event loop. */
    default void send(EventBatch.Selection events) {
        throw new IllegalStateException("connection " + number() + " uses watch streams, not ZooKeeper watches");
    }

    /** Closes the connection, and sends the reason if the protocol allows it. Runs on the event loop. */
    void close(String reason);
}
