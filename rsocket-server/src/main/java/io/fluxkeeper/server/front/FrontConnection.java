package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.znode.Identity;
import io.netty.channel.Channel;
import java.util.List;

/** A client's connection, of any protocol. Used on its event loop. */
public interface FrontConnection {
    /** Identifies the connection to the replica; never reused. */
    long number();

    Channel channel();

    /** What its client speaks: {@code fluxkeeper} or {@code zookeeper}. Any thread, as the next three. */
    String protocol();

    /** When it was opened, in milliseconds since 1970. */
    long sinceMillis();

    /** Requests that its client has sent. */
    default long requests() {
        return 0;
    }

    /** Everything that its client has proved to be. */
    default List<Identity> who() {
        return identities().known();
    }

    /** Who its client is. */
    Identities identities();

    /** Collects the replica's messages for it. */
    Outbox outbox();

    /** On the event loop: these items of a cancelled stream will not be sent. Only for the native protocol. */
    default void dropped(List<WatchItem> items) {
        throw new IllegalStateException("connection " + number() + " has no streams");
    }

    /** On the event loop: sends the events of its watches. Only for ZooKeeper's protocol. */
    default void send(EventBatch.Selection events) {
        throw new IllegalStateException("connection " + number() + " has watches of its own, not registrations");
    }

    /** On the event loop: closes it, with the reason if the protocol can express one. */
    void close(String reason);
}
