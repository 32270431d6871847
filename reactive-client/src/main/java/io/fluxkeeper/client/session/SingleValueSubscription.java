package io.fluxkeeper.client.session;

import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RunningWork;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/**
 * A subscriber waiting for one value. The client's event loop calls {@link #succeed} and {@link #fail}. The subscriber
 * calls {@link #request} and {@link #cancel} on any thread. Atomic updates of {@code phase} resolve races between the
 * two sides.
 */
abstract class SingleValueSubscription<R> implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(SingleValueSubscription.class);

    /** Neither the demand nor the value has arrived. */
    private static final int NEW = 0;
    /** The subscriber has requested its value. */
    private static final int REQUESTED = 1;
    /** The value has arrived before it was requested. */
    private static final int ANSWERED = 2;
    /** The terminal signal has been or is being emitted. */
    private static final int TERMINATED = 3;
    /** The subscriber has cancelled. */
    private static final int CANCELLED = 4;

    @SuppressWarnings("rawtypes")
    private static final AtomicIntegerFieldUpdater<SingleValueSubscription> PHASE =
            AtomicIntegerFieldUpdater.newUpdater(SingleValueSubscription.class, "phase");

    private final CoreSubscriber<? super R> actual;
    private final @Nullable RunningWork work = RunningWork.current();
    private volatile int phase;
    private @Nullable R value;

    SingleValueSubscription(CoreSubscriber<? super R> actual) {
        this.actual = actual;
    }

    /** Called when the subscriber cancels before it has received a value. Called at most once, on any thread. */
    abstract void cancelled();

    final boolean isCancelled() {
        return phase == CANCELLED;
    }

    /** Whether the subscription has completed, failed or been cancelled. */
    final boolean isTerminated() {
        return phase >= TERMINATED;
    }

    final void succeed(R result) {
        value = result;
        if (PHASE.compareAndSet(this, REQUESTED, TERMINATED)) {
            emit(result);
        } else if (!PHASE.compareAndSet(this, NEW, ANSWERED) && PHASE.compareAndSet(this, REQUESTED, TERMINATED)) {
            emit(result); // the subscriber requested the value between the two compare-and-set calls
        }
    }

    final void fail(Throwable failure) {
        int before = phase;
        while (before == NEW || before == REQUESTED) {
            if (PHASE.compareAndSet(this, before, TERMINATED)) {
                signal(() -> actual.onError(failure));
                return;
            }
            before = phase;
        }
    }

    @Override
    public final void request(long n) {
        if (!Operators.validate(n) || PHASE.compareAndSet(this, NEW, REQUESTED)) {
            return;
        }
        R result = value;
        if (result != null && PHASE.compareAndSet(this, ANSWERED, TERMINATED)) {
            emit(result);
        }
    }

    @Override
    public final void cancel() {
        int before = phase;
        while (before != TERMINATED && before != CANCELLED) {
            if (PHASE.compareAndSet(this, before, CANCELLED)) {
                cancelled();
                return;
            }
            before = phase;
        }
    }

    private void emit(R result) {
        signal(() -> {
            actual.onNext(result);
            actual.onComplete();
        });
    }

    /** Signals the subscriber and logs any exception that it throws, so that other subscribers are not affected. */
    private void signal(Runnable signal) {
        try {
            RunningWork.run(work, signal);
        } catch (RuntimeException | Error thrown) {
            LOG.error("a subscriber threw an exception while handling a response", thrown);
            FatalErrors.report(actual, thrown);
        }
    }
}
