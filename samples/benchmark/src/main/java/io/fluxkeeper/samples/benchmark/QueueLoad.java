package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadConnection.OpenQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Follows each queue element from its put to the consumer that works on it. A repeated delivery does not count. */
final class QueueLoad {
    private static final String PATH = Keys.ROOT + "/queue";

    private final int valueBytes;
    private final Map<LoadConnection, OpenQueue> queues = new HashMap<>();
    private final Map<String, Sinks.Empty<Void>> inFlight = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private volatile @Nullable Throwable consumerFailure;

    QueueLoad(int valueBytes) {
        this.valueBytes = valueBytes;
    }

    /** Returns a producer. The first call for a connection also starts that connection's consumer. */
    OperationSource producer(LoadConnection connection) {
        OpenQueue queue = queues.computeIfAbsent(connection, first -> first.queue(PATH, this::work, this::fail));
        return () -> {
            String number = Long.toString(numbers.incrementAndGet());
            String element = number + "x".repeat(Math.max(0, valueBytes - number.length()));
            Sinks.Empty<Void> done = Sinks.empty();
            inFlight.put(element, done);
            Throwable failure = consumerFailure;
            return failure == null ? queue.put().apply(element).then(done.asMono()) : Mono.error(failure);
        };
    }

    private void work(String element) {
        Sinks.Empty<Void> done = inFlight.remove(element);
        if (done != null) {
            done.tryEmitEmpty();
        }
    }

    private void fail(Throwable failure) {
        consumerFailure = failure;
        inFlight.values().forEach(done -> done.tryEmitError(failure));
    }

    void stopConsumers() {
        queues.values().forEach(queue -> queue.consumer().dispose());
        queues.clear();
    }
}
