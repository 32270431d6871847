package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.watch.EventBatch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap used by the unsent watch events of all connections. The ZooKeeper protocol cannot slow down events,
 * so when the limit is exceeded, this class closes the connection with the oldest unsent event. An event that several
 * connections share is counted only once. All event loops use this class, but only for events that they could not write
 * immediately.
 */
final class UnsentEvents {
    /** A connection with unread events. */
    interface Backlog {
        /**
         * Returns the sequence number of this connection's oldest unsent events, as assigned by {@link #add}.
         * Thread-safe.
         */
        long oldest();

        /** Closes the connection, which releases all of its unsent events. Thread-safe. */
        void evict();
    }

    private final long max;

    /** For each event batch, the number of queued {@link EventBatch.Selection}s that refer to it. */
    private final IdentityHashMap<EventBatch, Integer> batches = new IdentityHashMap<>();

    /** For each connection, the number of its queued {@link EventBatch.Selection}s. */
    private final Map<Backlog, Integer> backlogs = new HashMap<>();

    /**
     * The connection that is being closed to free memory, if any. No other connection is evicted until this one has
     * released its events, because a second eviction may then be unnecessary.
     */
    private @Nullable Backlog evicted;

    private long bytes;
    private long lastNumber;

    UnsentEvents(long max) {
        this.max = max;
    }

    /**
     * Counts events against the memory limit because they could not be sent immediately. The caller must call {@link
     * #enforce} afterwards.
     *
     * @return the sequence number of these events, which increases with each call
     */
    synchronized long add(Backlog backlog, EventBatch.Selection events) {
        backlogs.merge(backlog, 1, Integer::sum);
        boolean first = batches.merge(events.batch(), 1, Integer::sum) == 1;
        bytes += events.heapBytes() + (first ? weightOf(events.batch()) : 0);
        return ++lastNumber;
    }

    /** Releases the memory charged for events that have been sent or dropped. */
    synchronized void remove(Backlog backlog, EventBatch.Selection events) {
        boolean last = batches.merge(events.batch(), -1, UnsentEvents::sumOrNone) == null;
        bytes -= events.heapBytes() + (last ? weightOf(events.batch()) : 0);
        if (backlogs.merge(backlog, -1, UnsentEvents::sumOrNone) == null && backlog.equals(evicted)) {
            evicted = null;
            enforce();
        }
    }

    synchronized void enforce() {
        if (bytes > max && evicted == null) {
            Backlog furthestBehind = backlogs.keySet().stream()
                    .min(Comparator.comparingLong(Backlog::oldest))
                    .orElseThrow();
            evicted = furthestBehind;
            furthestBehind.evict();
        }
    }

    /**
     * Returns the bytes to charge for a batch of events: at most half of the limit, so that a single large burst never
     * evicts a client. Charging too little is safe here, because the batch's paths were already on the heap before the
     * events existed, either in the tree or in a request.
     */
    private long weightOf(EventBatch batch) {
        return Math.min(batch.heapBytes(), max / 2);
    }

    private static @Nullable Integer sumOrNone(int a, int b) {
        return a + b == 0 ? null : a + b;
    }
}
