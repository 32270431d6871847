package io.fluxkeeper.client.watch;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Buffers events that were received but not yet emitted. Confined to the client's event loop. */
sealed interface EventBuffer {
    /**
     * Adds an event.
     *
     * @param before the stream position before the event; null if unknown
     */
    void add(TreeEvent event, @Nullable ChangePosition before);

    /** Null if the buffer is empty. */
    @Nullable TreeEvent poll();

    boolean isEmpty();

    void clear();

    /**
     * Returns how many more items to request from the peer.
     *
     * @param demand the subscriber's unfulfilled demand
     */
    int creditToRequest(Credit credit, long demand);

    /**
     * Keeps every event, in order. {@link Credit} bounds the size of the buffer. A {@code Reset} event is not added on
     * arrival, but together with the item that follows it.
     */
    final class Unconflated implements EventBuffer {
        private final Queue<TreeEvent> events = new ArrayDeque<>(Credit.HIDDEN_ITEMS);

        @Override
        public void add(TreeEvent event, @Nullable ChangePosition before) {
            events.add(event);
        }

        @Override
        public @Nullable TreeEvent poll() {
            return events.poll();
        }

        @Override
        public boolean isEmpty() {
            return events.isEmpty();
        }

        @Override
        public void clear() {
            events.clear();
        }

        @Override
        public int creditToRequest(Credit credit, long demand) {
            return credit.replenish(demand, events.size());
        }
    }

    /**
     * Conflates events: keeps the newest event per path, in the order in which the paths were first added. The position
     * of an emitted change is moved back to before all events that are still buffered. A watch that resumes from that
     * position therefore does not miss the buffered paths.
     */
    final class Conflating implements EventBuffer {
        /** When this many paths have a buffered event, the client stops requesting items from the service. */
        static final int PATHS_MAX = 10_000;

        private record Waiting(TreeEvent newest, @Nullable ChangePosition before) {}

        /** Keyed by path, or by class for events without a path. */
        private final Map<Object, Waiting> waiting = new LinkedHashMap<>();

        private @Nullable ChangePosition endPosition;

        /**
         * Whether a resync is being delivered: the subscriber has received {@code Reset} but not yet {@code Exact}.
         * Changes emitted during a resync carry no position.
         */
        private boolean inResync;

        @Override
        public void add(TreeEvent event, @Nullable ChangePosition before) {
            if (event instanceof TreeEvent.Reset) {
                waiting.clear(); // superseded by the full state that follows
            }
            endPosition = event.position();
            waiting.merge(
                    keyOf(event), new Waiting(event, before), (old, next) -> new Waiting(next.newest, old.before));
        }

        private static Object keyOf(TreeEvent event) {
            return event instanceof TreeEvent.OfZnode znodeEvent ? znodeEvent.path() : event.getClass();
        }

        @Override
        public @Nullable TreeEvent poll() {
            Iterator<Waiting> oldest = waiting.values().iterator();
            if (!oldest.hasNext()) {
                return null;
            }
            TreeEvent event = oldest.next().newest;
            oldest.remove();
            if (event instanceof TreeEvent.Reset || event instanceof TreeEvent.Exact) {
                inResync = event instanceof TreeEvent.Reset;
            }
            ChangePosition position = inResync ? null : oldest.hasNext() ? oldest.next().before : endPosition;
            return event instanceof TreeEvent.Changed changed
                    ? new TreeEvent.Changed(
                            changed.zxid(), position, changed.type(), changed.path(), changed.stat(), changed.data())
                    : event;
        }

        @Override
        public boolean isEmpty() {
            return waiting.isEmpty();
        }

        @Override
        public void clear() {
            waiting.clear();
        }

        @Override
        public int creditToRequest(Credit credit, long demand) {
            return waiting.size() < PATHS_MAX
                    ? credit.replenish(Credit.OUTSTANDING_MAX, 0)
                    : credit.replenish(0, Credit.HIDDEN_ITEMS);
        }
    }
}
