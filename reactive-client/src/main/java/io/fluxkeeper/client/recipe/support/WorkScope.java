package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RunningWork;
import io.fluxkeeper.client.support.Shutdown;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Tracks the work under one lock, partition or claim until that work has really stopped. Reactive Streams does not
 * acknowledge a cancellation, so work may still be running after it was cancelled. {@link RunningWork} calls {@link #hold} for
 * the code that it can see, and {@code Work} finds this scope in the Reactor context. The recipe releases the lock, partition or claim only once {@link #stopped}
 * completes. An instance is thread-safe and cannot be reused.
 */
public final class WorkScope implements RunningWork.Resource {
    private static final Logger LOG = LoggerFactory.getLogger(WorkScope.class);
    private static final int STOPPED = -1;

    /** What a shutdown does before it waits for the work to stop. */
    public enum AtShutdown {
        /** The stream stays open, so that the recipe ends in the usual way when the session ends. */
        CANCEL,
        /** Like {@link #CANCEL}, but fails the stream if the session stays open, because the application may wait for the stream first. */
        CANCEL_AND_FAIL,
        /** Cancels the work only when the shutdown's wait for it is {@linkplain Shutdown#overdue over}. */
        AWAIT
    }

    private final String description;
    private final LeaseTimer lease;
    /**
     * The number of {@link #hold} calls that have not been released yet, or {@link #STOPPED} once the work has stopped.
     * The subscription to the work counts as one hold.
     */
    private final AtomicInteger holds = new AtomicInteger();

    private final Sinks.Empty<Void> stopped = Sinks.empty();

    /** @param description names the lock, partition or claim in log messages */
    public WorkScope(String description, LeaseTimer leaseTimer) {
        this.description = description;
        // Use the full lease, without a safety margin. The work is cancelled when the margin begins, and may use the
        // remaining time to clean up.
        this.lease = new LeaseTimer(leaseTimer.client(), leaseTimer.session(), Duration.ZERO);
    }

    /** Returns the innermost scope in a subscriber's context, or null if the subscriber runs outside a recipe. */
    public static @Nullable WorkScope of(ContextView context) {
        return context.getOrDefault(WorkScope.class, null);
    }

    /**
     * Calls {@link #hold} on the context's scope and returns the result. If the context has no scope, returns a
     * disposable that does nothing.
     */
    public static @Nullable Disposable holdIn(ContextView context) {
        WorkScope scope = of(context);
        return scope == null ? Disposables.single() : scope.hold();
    }

    /**
     * Keeps the recipe from releasing its lock, partition or claim until the result is disposed. Returns null if this
     * scope has already stopped; the caller must not start its work then.
     */
    @Override
    public @Nullable Disposable hold() {
        return holds.updateAndGet(now -> now == STOPPED ? now : now + 1) == STOPPED ? null : new Hold();
    }

    private final class Hold implements Disposable {
        private final AtomicBoolean dropped = new AtomicBoolean();

        @Override
        public void dispose() {
            if (!dropped.getAndSet(true) && holds.updateAndGet(now -> now == 1 ? STOPPED : now - 1) == STOPPED) {
                stopped.tryEmitEmpty();
            }
        }

        @Override
        public boolean isDisposed() {
            return dropped.get();
        }
    }

    /** Completes when the work has stopped. If the work has not started yet, subscribing prevents it from starting. */
    public Mono<Void> stopped() {
        return Mono.defer(() -> {
            if (holds.compareAndSet(0, STOPPED)) {
                stopped.tryEmitEmpty();
            }
            return stopped.asMono();
        });
    }

    /**
     * Runs the work, and cancels it when {@code stop} completes or fails. The returned stream terminates only after the
     * work has stopped or the lease has run out.
     *
     * @param stop must complete or fail no later than the end of the session
     */
    public <T> Flux<T> run(Supplier<? extends Publisher<? extends T>> work, Mono<Void> stop) {
        return run(work, stop, AtShutdown.CANCEL);
    }

    /** Like {@link #run(Supplier, Mono)}, for a recipe that chooses what a shutdown does. */
    public <T> Flux<T> run(Supplier<? extends Publisher<? extends T>> work, Mono<Void> stop, AtShutdown atShutdown) {
        Flux<T> monitored = OverrunDetector.monitor(description, work);
        Mono<Void> settled = Mono.defer(
                () -> holds.get() == STOPPED ? Mono.empty() : Mono.firstWithSignal(stopped(), lease.awaitExpiry()));
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> actual) {
                Context context = actual.currentContext();
                ScopedWork<T> scoped = new ScopedWork<>(actual, context.put(WorkScope.class, WorkScope.this), settled);
                scoped.open(stop);
                stopAtShutdown(scoped, atShutdown, settled);
                Disposable hold = enter(context);
                if (hold != null) {
                    scoped.run(FatalErrors.intercept(monitored, context, WorkScope.this, scoped::fail), hold);
                }
            }
        };
    }

    private void stopAtShutdown(ScopedWork<?> work, AtShutdown atShutdown, Mono<Void> settled) {
        Shutdown shutdown = ClientInternals.shutdown(lease.client());
        whenStopped(shutdown.onStop(Mono.defer(() -> {
            if (atShutdown == AtShutdown.CANCEL_AND_FAIL && !shutdown.isClosing()) {
                work.fail(Shutdown.stopped());
            } else if (atShutdown != AtShutdown.AWAIT) {
                work.cancelWork();
            }
            Mono<Void> late =
                    shutdown.overdue().then(Mono.fromRunnable(work::cancelWork)).then(settled);
            return shutdown.keepingSession(Mono.firstWithSignal(stopped(), late));
        })));
    }

    /** Like {@link #run(Supplier, Mono)}, for work that joins this scope from outside the recipe's own stream. */
    public <T> Flux<T> include(Flux<T> work, Mono<Void> stop) {
        return Flux.defer(() -> new WorkScope(description, lease).<T>run(() -> work, stop, AtShutdown.AWAIT))
                .contextWrite(context -> context.put(WorkScope.class, this));
    }

    /**
     * Like {@link #hold}. If this recipe runs inside another recipe, also keeps the outer recipe from releasing its lock, partition or
     * claim until this scope has stopped.
     */
    private @Nullable Disposable enter(ContextView context) {
        WorkScope outer = of(context);
        if (outer != null) {
            Disposable outerHold = outer.hold();
            if (outerHold == null) {
                return null;
            }
            whenStopped(outerHold);
        }
        return hold();
    }

    /** Returns the work in this scope, to be subscribed to at once. */
    private <T> Flux<T> track(Flux<T> work, ContextView context) {
        Disposable subscribed = enter(context);
        return subscribed == null
                ? Flux.never()
                : work.contextWrite(inner -> inner.put(WorkScope.class, this))
                        .doOnTerminate(subscribed::dispose)
                        .doFinally(end -> subscribed.dispose());
    }

    private void whenStopped(Disposable resource) {
        stopped.asMono().subscribe(null, null, resource::dispose);
    }

    /** Runs {@code work} in a nested scope, and runs {@code cleanup} once that work has stopped. */
    public <T> Flux<T> withCleanup(Flux<T> work, Mono<Void> cleanup) {
        return Flux.defer(() -> {
            Disposable hold = hold();
            return hold == null
                    ? Flux.never()
                    : Flux.usingWhen(
                            Mono.just(new WorkScope(description, lease)),
                            part -> Flux.deferContextual(context -> part.track(work, context)),
                            part -> part.stopped()
                                    .then(Mono.firstWithSignal(cleanup, cleanupDeadline()))
                                    .doFinally(end -> hold.dispose()));
        });
    }

    /**
     * Completes when a cleanup must be cancelled: when the lease runs out, or after one session timeout at the latest.
     * The second limit is needed because a live session renews its lease indefinitely.
     */
    private Mono<Void> cleanupDeadline() {
        return lease.awaitExpiry()
                .timeout(lease.client().sessionTimeout(), Mono.empty())
                .doOnSuccess(
                        late -> LOG.warn("the cleanup for {} did not finish in time and was cancelled", description));
    }

    @Override
    public String toString() {
        return description;
    }
}
