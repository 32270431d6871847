package io.fluxkeeper.client.recipe.support;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * One subscription to the work in a {@link WorkScope}. The work's own end, the stop signal or a failure decides the outcome, whichever
 * comes first, and the subscriber learns it once the work has stopped. Reactor's operators would need a chain of ten for this, which
 * every job and every lock would pay for. Thread-safe.
 */
final class ScopedWork<T> extends Operators.DeferredSubscription implements CoreSubscriber<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ScopedWork.class);

    private final CoreSubscriber<T> actual;
    private final Context context;
    private final Context workContext;
    private final Mono<Void> stopped;
    private final EndSubscriber stopSignal = new EndSubscriber(this::onStop);
    private final EndSubscriber stoppedSignal = new EndSubscriber(failure -> signalOutcome());
    private final AtomicBoolean workEnded = new AtomicBoolean();
    private final AtomicBoolean decided = new AtomicBoolean();
    private volatile @Nullable Disposable hold;
    private volatile @Nullable Throwable outcome;

    /** @param stopped completes when the outcome may be signalled */
    ScopedWork(CoreSubscriber<? super T> subscriber, Context workContext, Mono<Void> stopped) {
        this.actual = Operators.serialize(subscriber);
        this.context = subscriber.currentContext();
        this.workContext = workContext;
        this.stopped = stopped;
    }

    /** Opens the stream. When {@code stop} terminates, the work is cancelled, and the stream terminates in the same way. */
    void open(Mono<Void> stop) {
        actual.onSubscribe(this);
        stop.subscribe(stopSignal);
    }

    /** @param hold is disposed when the work has terminated, or when its cancellation has returned */
    void run(Flux<T> work, Disposable hold) {
        this.hold = hold;
        work.subscribe(this);
    }

    /** Cancels the work and leaves the stream open. */
    void cancelWork() {
        if (!workEnded.getAndSet(true)) {
            super.cancel();
            dropHold();
        }
    }

    /** Cancels the work and fails the stream, unless the work has already ended. */
    void fail(Throwable failure) {
        if (!workEnded.get()) {
            onStop(failure);
        }
    }

    private void onStop(@Nullable Throwable failure) {
        boolean first = decide(failure);
        try {
            cancelWork();
        } finally {
            if (first) {
                stopped.subscribe(stoppedSignal);
            }
        }
    }

    private void onWorkEnd(@Nullable Throwable failure) {
        // Dropping the hold can let a shutdown close the session, which must not turn a result into a lost lease.
        boolean first = !workEnded.getAndSet(true) && decide(failure);
        dropHold(); // also after a cancellation, which may have thrown a fatal error
        if (first) {
            stopped.subscribe(stoppedSignal);
        }
    }

    private boolean decide(@Nullable Throwable failure) {
        if (decided.getAndSet(true)) {
            return false;
        }
        outcome = failure;
        stopSignal.cancel();
        return true;
    }

    private void signalOutcome() {
        Throwable failure = outcome;
        if (failure == null) {
            actual.onComplete();
        } else {
            actual.onError(failure);
        }
    }

    private void dropHold() {
        Disposable held = hold;
        if (held != null) {
            held.dispose();
        }
    }

    @Override
    public Context currentContext() {
        return workContext;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        if (!set(subscription)) {
            dropHold(); // the cancellation came before there was a hold
        }
    }

    @Override
    public void onNext(T value) {
        if (workEnded.get()) {
            Operators.onDiscard(value, context);
        } else {
            actual.onNext(value);
        }
    }

    @Override
    public void onError(Throwable failure) {
        onWorkEnd(failure);
    }

    @Override
    public void onComplete() {
        onWorkEnd(null);
    }

    @Override
    public void cancel() {
        decide(null);
        stoppedSignal.cancel();
        try {
            cancelWork();
        } catch (Error fatal) {
            // Reactor's usingWhen would skip the release if this method threw.
            LOG.error("cancelling the work failed; its lock, partition or claim is kept until the work ends", fatal);
        }
    }

    private final class EndSubscriber extends Operators.DeferredSubscription implements CoreSubscriber<Void> {
        private final Consumer<@Nullable Throwable> onEnd;

        EndSubscriber(Consumer<@Nullable Throwable> onEnd) {
            this.onEnd = onEnd;
        }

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
            onEnd.accept(failure);
        }

        @Override
        public void onComplete() {
            onEnd.accept(null);
        }
    }
}
