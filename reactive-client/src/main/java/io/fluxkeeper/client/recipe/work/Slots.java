package io.fluxkeeper.client.recipe.work;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Limits a consumer's demand for claims, so that a job which is only waiting does not count towards its concurrency. The consumer asks
 * for {@link #WAITING_MAX} claims more than it has slots, and each of those is withheld until a job waits. Thread-safe.
 */
final class Slots {
    /** Any further job keeps its slot while it waits, which stops the consumer in the end. */
    static final int WAITING_MAX = 100;

    // Guarded by this object's monitor.
    private long withheld;
    private int waiting;
    private @Nullable Subscription upstream;

    /** Subscribe once, with bounded demand. */
    <T> Flux<T> limit(Flux<T> claims) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                claims.subscribe(new LimitingSubscriber<>(subscriber));
            }
        };
    }

    /** Gives the calling job's slot to another job. The calling job must do no more work after the wait. */
    Mono<Void> whileWaiting(Mono<Void> wait) {
        return Mono.using(
                () -> {
                    update(0, 1);
                    return this;
                },
                slots -> wait,
                slots -> update(0, -1));
    }

    private void update(long requested, int moreWaiting) {
        long granted;
        Subscription claims;
        synchronized (this) {
            waiting += moreWaiting;
            withheld += requested;
            granted = Math.max(0, withheld - Math.max(0, WAITING_MAX - waiting));
            withheld -= granted;
            claims = upstream;
        }
        if (granted > 0 && claims != null) {
            claims.request(granted);
        }
    }

    private final class LimitingSubscriber<T> implements CoreSubscriber<T> {
        private final CoreSubscriber<? super T> actual;

        LimitingSubscriber(CoreSubscriber<? super T> actual) {
            this.actual = actual;
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription claims) {
            synchronized (Slots.this) {
                upstream = claims;
            }
            actual.onSubscribe(new Subscription() {
                @Override
                public void request(long count) {
                    update(count, 0);
                }

                @Override
                public void cancel() {
                    claims.cancel();
                }
            });
        }

        @Override
        public void onNext(T claim) {
            actual.onNext(claim);
        }

        @Override
        public void onError(Throwable failure) {
            actual.onError(failure);
        }

        @Override
        public void onComplete() {
            actual.onComplete();
        }
    }
}
