package io.fluxkeeper.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.watch.WatchedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnsentEventsTest {
    private static final int MAX = 100_000;

    private final UnsentEvents unsent = new UnsentEvents(MAX);
    private final List<Client> evicted = new ArrayList<>();

    private final class Client implements UnsentEvents.Backlog {
        private final ArrayDeque<EventBatch.Selection> waiting = new ArrayDeque<>();
        private long oldest;

        void fallsBehind(EventBatch.Selection events) {
            long number = unsent.add(this, events);
            oldest = waiting.isEmpty() ? number : oldest;
            waiting.add(events);
            unsent.enforce();
        }

        void releasesAll() {
            while (!waiting.isEmpty()) {
                unsent.remove(this, waiting.remove());
            }
        }

        @Override
        public long oldest() {
            return oldest;
        }

        @Override
        public void evict() {
            evicted.add(this);
        }
    }

    private static EventBatch.Selection eventOf(int pathLength) {
        return EventBatch.of(List.of(new WatchedEvent(WatchedEvent.Kind.DELETED, "/" + "a".repeat(pathLength), 1)));
    }

    @Test
    void singleBurstEvictsNoClientRegardlessOfSizeOrClientCount() {
        EventBatch.Selection burst = eventOf(10 * MAX);
        Stream.generate(Client::new).limit(100).forEach(client -> client.fallsBehind(burst));
        new Client().fallsBehind(eventOf(100));
        assertThat(evicted).isEmpty();
    }

    @Test
    void theClientsFurthestBehindAreClosedOneByOneUntilThereIsRoom() {
        Client first = new Client();
        Client second = new Client();
        Client reader = new Client();
        EventBatch.Selection old = eventOf(MAX / 3);
        first.fallsBehind(old);
        second.fallsBehind(old);
        reader.fallsBehind(eventOf(MAX / 3));
        assertThat(evicted).isEmpty();

        reader.fallsBehind(eventOf(MAX / 3));
        reader.fallsBehind(eventOf(1));
        assertThat(evicted).containsExactly(first);
        first.releasesAll();
        assertThat(evicted).containsExactly(first, second);
        second.releasesAll();
        assertThat(evicted).containsExactly(first, second);
    }
}
