package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.watch.EventBatch;
import java.util.List;

/**
 * The output to clients of all protocols; replies are delivered by their handles. Called on the replica thread; never
 * blocks, never throws.
 */
public interface ClientPort {
    void emit(long connection, long subscription, List<WatchItem> items);

    void end(long subscription, ServerReply.Refused why);

    /** Sends a ZooKeeper client the events of its watches. */
    void events(long connection, EventBatch.Selection events);

    void close(long connection, String reason);

    /** The effects of one drain are all out: flush what was grouped by event loop. */
    void endOfDrain();
}
