package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.memory.WatchBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The events for ZooKeeper's clients from one drain of the replica. Each event is stored once, however many connections
 * get it; a connection holds a {@link Selection}, which takes one bit per event. Neither changes after the drain.
 */
public final class EventBatch {
    private static final int EVENT_BYTES = 80;
    private static final int SELECTION_BYTES = 160;

    private final List<WatchedEvent> events = new ArrayList<>();
    private long bytes;

    /** @return the index of the event */
    int add(WatchedEvent event) {
        events.add(event);
        bytes += EVENT_BYTES + WatchBudget.bytesOf(event.path());
        return events.size() - 1;
    }

    /** A selection of all these events, in a batch of their own. */
    public static Selection of(List<WatchedEvent> events) {
        EventBatch batch = new EventBatch();
        Selection selection = batch.new Selection(0);
        events.forEach(event -> selection.add(batch.add(event)));
        return selection;
    }

    /** The heap that the events take. */
    public long heapBytes() {
        return bytes;
    }

    /** The events of the batch that go to one connection, in order. */
    public final class Selection implements Iterable<WatchedEvent> {
        private final int first;
        private final BitSet selected = new BitSet();

        /** @param first no event before this index is added */
        Selection(int first) {
            this.first = first;
        }

        void add(int index) {
            selected.set(index - first);
        }

        public EventBatch batch() {
            return EventBatch.this;
        }

        /** The heap that it takes beside its batch. */
        public long heapBytes() {
            return (long) SELECTION_BYTES + selected.size() / Byte.SIZE;
        }

        @Override
        public Iterator<WatchedEvent> iterator() {
            return new Iterator<>() {
                private int next = selected.nextSetBit(0);

                @Override
                public boolean hasNext() {
                    return next >= 0;
                }

                @Override
                public WatchedEvent next() {
                    if (next < 0) {
                        throw new NoSuchElementException();
                    }
                    WatchedEvent event = events.get(first + next);
                    next = selected.nextSetBit(next + 1);
                    return event;
                }
            };
        }

        @Override
        public String toString() {
            return selected.stream()
                    .mapToObj(bit -> events.get(first + bit))
                    .toList()
                    .toString();
        }
    }
}
