package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.memory.WatchBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The watch events for ZooKeeper clients that the replica produces while it processes one batch. Each event is stored
 * once, however many connections receive it. Each connection holds a {@link Selection} with one bit per event. The
 * events and the selections do not change after the batch ends.
 */
public final class EventBatch {
    private static final int EVENT_BYTES = 80;
    private static final int SELECTION_BYTES = 160;

    private final List<WatchedEvent> events = new ArrayList<>();
    private long bytes;

    /** Adds the event and returns its index. */
    int add(WatchedEvent event) {
        events.add(event);
        bytes += EVENT_BYTES + WatchBudget.bytesOf(event.path());
        return events.size() - 1;
    }

    /** Creates a new batch of these events and returns a selection of all of them. */
    public static Selection of(List<WatchedEvent> events) {
        EventBatch batch = new EventBatch();
        Selection selection = batch.new Selection(0);
        events.forEach(event -> selection.add(batch.add(event)));
        return selection;
    }

    /** The heap used by the events. */
    public long heapBytes() {
        return bytes;
    }

    /** The events of the batch that go to one connection, in order. */
    public final class Selection implements Iterable<WatchedEvent> {
        private final int first;
        private final BitSet selected = new BitSet();

        /** @param first the lowest event index that can be added */
        Selection(int first) {
            this.first = first;
        }

        void add(int index) {
            selected.set(index - first);
        }

        public EventBatch batch() {
            return EventBatch.this;
        }

        /** The heap used by this selection, excluding its batch. */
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
