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

    /** Removes and returns the next event, or returns null if the buffer is empty. */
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
     * A buffer that keeps every event, in order. {@link Credit} bounds its size. One received item can add two events,
     * because a {@code Reset} event is added only together with the event that follows it.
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
     * A buffer that keeps only the newest event for each path. Paths are emitted in the order in which they were first
     * added. Each emitted change carries a stream position from before the oldest buffered event. A watch that resumes
     * from that position therefore misses no buffered event.
     */
    final class Conflating implements EventBuffer {
        /** When this many paths have a buffered event, the client stops requesting items from the service. */
        static final int PATHS_MAX = 10_000;

        private record Waiting(TreeEvent newest, @Nullable ChangePosition before) {}

        /** The buffered events, keyed by path. An event without a path is keyed by its class. */
        private final Map<Object, Waiting> waiting = new LinkedHashMap<>();

        private @Nullable ChangePosition endPosition;

        /**
         * Whether the subscriber is receiving the full state again (a resync). A resync starts with a {@code Reset}
         * event and ends with an {@code Exact} event. Changes emitted in between carry no stream position.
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
