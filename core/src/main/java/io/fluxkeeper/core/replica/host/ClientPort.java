package io.fluxkeeper.core.replica.host;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.watch.EventBatch;
import java.util.List;

/**
 * Carries the replica's output to clients of all protocols. Responses do not pass through here: each is delivered
 * through its request's reply handle. Called on the replica thread; must not block or throw.
 */
public interface ClientPort {
    void emit(long connection, long subscription, List<WatchItem> items);

    void end(long subscription, ServerReply.Refused why);

    /** Sends a ZooKeeper client the events of its watches. */
    void events(long connection, EventBatch.Selection events);

    void close(long connection, String reason);

    /** Closes the open connections, and keeps accepting new ones. Only a host with real clients needs it. */
    default void disconnectAll(String reason) {}

    /** Called after the last effect of a batch, to flush the output collected for each event loop. */
    void endOfBatch();
}
