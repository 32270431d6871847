package io.fluxkeeper.client.recipe.support;

import java.util.concurrent.atomic.AtomicBoolean;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Cancels work when a signal terminates, and passes on the signal's failure. Reactor's {@code takeUntilOther} passes on a failure without
 * cancelling, and making up for that takes five more operators for each job and each lock.
 */
final class Until<T> extends Flux<T> {
    /** What the stream does when the signal completes. */
    enum Then {
        COMPLETE,
        STAY_OPEN
    }

    private final Flux<T> work;
    private final Mono<Void> signal;
    private final Then then;

    Until(Flux<T> work, Mono<Void> signal, Then then) {
        this.work = work;
        this.signal = signal;
        this.then = then;
    }

    @Override
    public void subscribe(CoreSubscriber<? super T> subscriber) {
        WorkSubscriber main = new WorkSubscriber(subscriber);
        main.actual.onSubscribe(main);
        signal.subscribe(main.trigger);
        work.subscribe(main);
    }

    private final class WorkSubscriber extends Operators.DeferredSubscription implements CoreSubscriber<T> {
        private final CoreSubscriber<T> actual;
        private final Context context;
        private final SignalSubscriber trigger = new SignalSubscriber();
        private final AtomicBoolean ended = new AtomicBoolean();

        WorkSubscriber(CoreSubscriber<? super T> subscriber) {
            this.actual = Operators.serialize(subscriber);
            this.context = subscriber.currentContext();
        }

        @Override
        public Context currentContext() {
            return context;
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            set(subscription);
        }

        @Override
        public void onNext(T value) {
            if (ended.get()) {
                Operators.onDiscard(value, context);
            } else {
                actual.onNext(value);
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (end(trigger)) {
                actual.onError(failure);
            }
        }

        @Override
        public void onComplete() {
            if (end(trigger)) {
                actual.onComplete();
            }
        }

        @Override
        public void cancel() {
            super.cancel();
            trigger.cancel();
        }

        /** Cancels the other source and returns true, unless that source has terminated first. */
        private boolean end(Subscription other) {
            boolean first = !ended.getAndSet(true);
            if (first) {
                other.cancel();
            }
            return first;
        }

        private final class SignalSubscriber extends Operators.DeferredSubscription implements CoreSubscriber<Void> {
            @Override
            public Context currentContext() {
                return context;
            }

            @Override
            public void onSubscribe(Subscription subscription) {
                set(subscription);
                request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(Void never) {}

            @Override
            public void onError(Throwable failure) {
                if (end(WorkSubscriber.this)) {
                    actual.onError(failure);
                }
            }

            @Override
            public void onComplete() {
                if (end(WorkSubscriber.this) && then == Then.COMPLETE) {
                    actual.onComplete();
                }
            }
        }
    }
}
