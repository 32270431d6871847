package io.fluxkeeper.core.watch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the events for ZooKeeper clients while the replica processes a batch. Each connection then gets all its
 * events in one call to the output, instead of one call per event. The caller must flush a connection's events before
 * it sends anything else on that connection.
 */
public final class PendingEvents implements ZooKeeperWatches.Output {
    private final BiConsumer<Long, EventBatch.Selection> output;
    private final Map<Long, EventBatch.Selection> byConnection = new LinkedHashMap<>();
    private EventBatch batch = new EventBatch();

    /**
     * The last event added. {@link #event} receives the same instance once for each recipient, and uses this field to
     * store the event only once.
     */
    private @Nullable WatchedEvent last;

    private int lastIndex;

    public PendingEvents(BiConsumer<Long, EventBatch.Selection> output) {
        this.output = output;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equals() would merge two separate events with the same content
    public void event(long connection, WatchedEvent event) {
        if (event != last) {
            last = event;
            lastIndex = batch.add(event);
        }
        EventBatch.Selection selection = byConnection.get(connection);
        if (selection == null) {
            selection = batch.new Selection(lastIndex);
            byConnection.put(connection, selection);
        }
        selection.add(lastIndex);
    }

    public void flush(long connection) {
        EventBatch.Selection selection = byConnection.isEmpty() ? null : byConnection.remove(connection);
        if (selection != null) {
            output.accept(connection, selection);
        }
    }

    /** Passes the pending events of all connections to the output. Called at the end of a batch. */
    public void flushAll() {
        if (last != null) {
            byConnection.forEach(output);
            byConnection.clear();
            batch = new EventBatch();
            last = null;
        }
    }
}
