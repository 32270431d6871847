package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.support.FatalErrors;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Detects work that keeps running after its lock, partition or claim was lost. Work that blocks its thread cannot be
 * cancelled and may overlap with the next owner. This class cannot stop such work; it only logs the blocked thread's
 * stack.
 */
public final class OverrunDetector {
    private static final Logger LOG = LoggerFactory.getLogger(OverrunDetector.class);

    /** Time allowed for cancelled work to return before it is reported. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private OverrunDetector() {}

    /**
     * Wraps the work so that an error is logged if the work still blocks its thread after it was cancelled.
     *
     * @param description names the lock, partition or claim in log messages
     */
    public static <T> Flux<T> monitor(String description, Supplier<? extends Publisher<? extends T>> work) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> actual) {
                new Monitor<T>(description, actual).begin(Flux.defer(() -> Flux.<T>from(nonNull(work.get()))));
            }
        };
    }

    /** Rejects the result of a user's work function if it is null. */
    public static <P extends Publisher<?>> P nonNull(@Nullable P work) {
        return Objects.requireNonNull(work, "the work must return a publisher, such as Mono.empty(), not null");
    }

    /** Allows cancellation before the work has called {@code onSubscribe}, and also, unlike Reactor's {@code DeferredSubscription}, during that call. */
    private static final class Monitor<T> implements CoreSubscriber<T>, Subscription {
        private final String description;
        private final CoreSubscriber<? super T> actual;
        private final AtomicLong demand = new AtomicLong();
        private volatile @Nullable Subscription upstream;
        private volatile boolean cancelled;

        /**
         * The thread that is currently subscribing to the work, or null. Subscribing to non-blocking work returns
         * immediately, so if this field stays set, the work is blocking that thread.
         */
        private volatile @Nullable Thread subscribingThread;

        Monitor(String description, CoreSubscriber<? super T> actual) {
            this.description = description;
            this.actual = actual;
        }

        void begin(Publisher<T> work) {
            subscribingThread = Thread.currentThread();
            try {
                actual.onSubscribe(this);
                if (!cancelled) {
                    work.subscribe(this);
                }
            } catch (Error fatal) {
                onError(fatal);
            } finally {
                subscribingThread = null;
            }
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            upstream = subscription;
            if (cancelled) {
                subscription.cancel();
            } else {
                forwardDemand();
            }
        }

        @Override
        public void request(long n) {
            if (Operators.validate(n)) {
                demand.accumulateAndGet(n, Operators::addCap);
                forwardDemand();
            }
        }

        private void forwardDemand() {
            Subscription subscription = upstream;
            if (subscription != null) {
                long n = demand.getAndSet(0);
                if (n > 0) {
                    subscription.request(n);
                }
            }
        }

        @Override
        public void onNext(T value) {
            actual.onNext(value);
        }

        @Override
        public void onError(Throwable failure) {
            actual.onError(FatalErrors.ordinary(failure));
        }

        @Override
        public void onComplete() {
            actual.onComplete();
        }

        @Override
        public void cancel() {
            cancelled = true;
            if (subscribingThread != null) {
                Mono.delay(GRACE).subscribe(late -> reportIfBlocked());
            }
            Subscription subscription = upstream;
            if (subscription != null) {
                subscription.cancel();
            }
        }

        private void reportIfBlocked() {
            Thread blocked = subscribingThread;
            if (blocked != null) {
                Throwable where = new IllegalStateException("stack trace of the blocked thread");
                where.setStackTrace(blocked.getStackTrace());
                LOG.error(
                        "{} is no longer held, but the work that it protected is still running."
                                + " That work blocks thread {} and cannot be cancelled",
                        description,
                        blocked.getName(),
                        where);
            }
        }
    }
}
