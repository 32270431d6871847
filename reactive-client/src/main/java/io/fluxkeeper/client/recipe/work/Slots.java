package io.fluxkeeper.client.recipe.work;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Limits a consumer's demand for claims, so that a job which is only waiting does not count towards its concurrency. The consumer asks
 * for {@link #SPARE_CLAIMS} claims more than it has slots, and each of those is withheld until a job waits. Thread-safe.
 */
final class Slots {
    /** How many waiting jobs are replaced by new claims. Further ones wait too, but the consumer claims no more. */
    private static final int SPARE_CLAIMS = 10_000;

    /** The same for the size of their elements, which stay in memory. */
    private static final long SPARE_BYTES = 32L << 20;

    private final int claimsMax;

    // Guarded by this object's monitor.
    private long withheld;
    private int replaced;
    private long replacedBytes;
    private int free;
    private @Nullable Subscription upstream;

    /** The jobs that are ready to work while no slot is free; at most {@link #SPARE_CLAIMS}. */
    private final Queue<Sinks.Empty<Void>> line = new ArrayDeque<>();

    Slots(int concurrency) {
        this.free = concurrency;
        this.claimsMax = (int) Math.min(Integer.MAX_VALUE - 1, (long) concurrency + SPARE_CLAIMS);
    }

    int claimsMax() {
        return claimsMax;
    }

    /** Subscribe once, with a demand of {@link #claimsMax}. */
    <T> Flux<T> limit(Flux<T> claims) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                claims.subscribe(new LimitingSubscriber<>(subscriber));
            }
        };
    }

    /**
     * Runs the work in a slot. All may be taken when a job returns from a wait, because demand cannot be withdrawn.
     *
     * @param interruption fails when the job must stop waiting for a slot
     */
    <T> Flux<T> whileWorking(Flux<T> work, Mono<Void> interruption) {
        return Flux.using(
                Sinks::<Void>empty,
                turn -> enter(turn)
                        ? work
                        // Changing threads keeps a line of synchronous jobs from nesting on one stack.
                        : Mono.firstWithSignal(interruption, turn.asMono().publishOn(Schedulers.parallel()))
                                .thenMany(work),
                this::leave);
    }

    private synchronized boolean enter(Sinks.Empty<Void> turn) {
        if (free == 0) {
            line.add(turn);
            return false;
        }
        free--;
        return true;
    }

    private void leave(Sinks.Empty<Void> turn) {
        Sinks.Empty<Void> next;
        synchronized (this) {
            if (line.remove(turn)) {
                return;
            }
            next = line.poll();
            if (next == null) {
                free++;
                return;
            }
        }
        next.tryEmitEmpty();
    }

    /** Gives the calling job's slot to another job during the wait. */
    Mono<Void> whileWaiting(Mono<Void> wait, int bytes) {
        return Mono.using(() -> tryReplace(bytes), isReplaced -> wait.doFirst(() -> grant(0)), isReplaced -> {
            if (isReplaced) {
                endReplacement(bytes);
            }
        });
    }

    private synchronized boolean tryReplace(int bytes) {
        if (replaced == SPARE_CLAIMS || replacedBytes + bytes > SPARE_BYTES) {
            return false;
        }
        replaced++;
        replacedBytes += bytes;
        return true;
    }

    private synchronized void endReplacement(int bytes) {
        replaced--;
        replacedBytes -= bytes;
    }

    private void grant(long requested) {
        long granted;
        Subscription claims;
        synchronized (this) {
            withheld += requested;
            granted = Math.max(0, withheld - (SPARE_CLAIMS - replaced));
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
                    grant(count);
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
