package io.fluxkeeper.samples.benchmark;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/**
 * Numbers the events of one watch. Their revisions must increase, so that a repeated event cannot make up for a lost
 * one.
 */
final class Watcher extends BaseSubscriber<Long> {
    private final long demand;
    private final LongConsumer onEvent;
    private final Consumer<Throwable> onFailure;
    private long events;
    private long lastRevision = Long.MIN_VALUE;

    /**
     * @param demand the number of events to request at the start
     * @param onEvent receives each event's number, counting from 1
     */
    Watcher(long demand, LongConsumer onEvent, Consumer<Throwable> onFailure) {
        this.demand = demand;
        this.onEvent = onEvent;
        this.onFailure = onFailure;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        request(demand);
    }

    @Override
    protected void hookOnNext(Long revision) {
        if (revision <= lastRevision) {
            throw new IllegalStateException(
                    "an event was repeated or reordered: revision " + revision + " followed " + lastRevision);
        }
        lastRevision = revision;
        onEvent.accept(++events);
    }

    @Override
    protected void hookOnError(Throwable failure) {
        onFailure.accept(failure);
    }

    @Override
    protected void hookOnComplete() {
        onFailure.accept(new IllegalStateException("a watch ended after " + events + " events"));
    }
}
