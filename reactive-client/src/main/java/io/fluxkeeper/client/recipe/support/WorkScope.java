package io.fluxkeeper.client.recipe.support;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

/**
 * Tracks the work under one lock, partition or claim until it has really stopped. Cancellation in Reactive Streams has
 * no acknowledgement, so work that outlives its subscription finds this scope in the Reactor context and takes a
 * {@link #hold}. The recipe releases once {@link #stopped} completes. Used once; thread-safe.
 */
public final class WorkScope {
    private static final Logger LOG = LoggerFactory.getLogger(WorkScope.class);
    private static final int STOPPED = -1;

    private final String description;
    private final LeaseTimer lease;
    /** The number of holds, including one for the subscription to the work; finally {@link #STOPPED}. */
    private final AtomicInteger holds = new AtomicInteger();

    private final Sinks.Empty<Void> stopped = Sinks.empty();

    /** @param description describes what the work owns, for the log */
    public WorkScope(String description, LeaseTimer leaseTimer) {
        this.description = description;
        // The safety margin is the time for cleaning up, so it does not apply here.
        this.lease = new LeaseTimer(leaseTimer.client(), leaseTimer.session(), Duration.ZERO);
    }

    /** The innermost scope around a subscriber; null outside a recipe. */
    public static @Nullable WorkScope of(ContextView context) {
        return context.getOrDefault(WorkScope.class, null);
    }

    /** Takes a {@link #hold} on the scope around a subscriber, if there is one. */
    public static @Nullable Disposable holdIn(ContextView context) {
        WorkScope scope = of(context);
        return scope == null ? Disposables.single() : scope.hold();
    }

    /** Delays the release until the result is disposed. Returns null if it is too late to start work. */
    public @Nullable Disposable hold() {
        return holds.updateAndGet(now -> now == STOPPED ? now : now + 1) == STOPPED
                ? null
                : Disposables.composite(this::dropHold);
    }

    private void dropHold() {
        if (holds.updateAndGet(now -> now == 1 ? STOPPED : now - 1) == STOPPED) {
            stopped.tryEmitEmpty();
        }
    }

    /** Completes when the work has stopped. Work that has not started yet never will. */
    public Mono<Void> stopped() {
        return Mono.defer(() -> {
            if (holds.compareAndSet(0, STOPPED)) {
                stopped.tryEmitEmpty();
            }
            return stopped.asMono();
        });
    }

    /**
     * Runs the work until {@code stop} completes or fails, and then cancels it. The terminal signal waits until the
     * work has stopped or the lease has run out.
     *
     * @param stop must signal when the session ends, if not earlier
     */
    public <T> Flux<T> run(Supplier<? extends Publisher<? extends T>> work, Mono<Void> stop) {
        Mono<T> settled =
                Mono.firstWithSignal(stopped(), Mono.defer(lease::awaitExpiry)).then(Mono.empty());
        return until(untilClosing(OverrunDetector.<T>monitor(description, work)), stop, Mono.empty())
                .onErrorResume(failure -> settled.then(Mono.error(failure)))
                .concatWith(settled);
    }

    /** Cancels the work when the client begins to close. The recipe then ends as usual, with the session. */
    private <T> Flux<T> untilClosing(Flux<T> work) {
        return Flux.defer(() -> {
            Sinks.Empty<Void> closing = Sinks.empty();
            whenStopped(lease.client()
                    .beforeClose(Mono.fromRunnable(closing::tryEmitEmpty).then(stopped())));
            return until(track(work), closing.asMono(), Mono.never());
        });
    }

    /** Cancels the work at the signal, and continues with the signal's error or else with {@code then}. */
    private static <T> Flux<T> until(Flux<T> work, Mono<Void> signal, Mono<T> then) {
        AtomicReference<Mono<T>> ending = new AtomicReference<>(Mono.empty());
        // takeUntilOther would pass an error on without cancelling the work.
        return work.takeUntilOther(signal.doOnSuccess(done -> ending.set(then))
                        .doOnError(failure -> ending.set(Mono.error(failure)))
                        .onErrorComplete())
                .concatWith(Mono.defer(ending::get));
    }

    /** Subscribes to the work in this scope, which in turn holds the scope of an enclosing recipe. */
    private <T> Flux<T> track(Flux<T> work) {
        return Flux.deferContextual(context -> {
            Disposable outer = holdIn(context);
            if (outer == null) {
                return Flux.never();
            }
            whenStopped(outer);
            Disposable subscribed = hold();
            return subscribed == null
                    ? Flux.never()
                    : work.contextWrite(inner -> inner.put(WorkScope.class, this))
                            .doOnTerminate(subscribed::dispose)
                            .doFinally(end -> subscribed.dispose());
        });
    }

    private void whenStopped(Disposable resource) {
        stopped.asMono().subscribe(null, null, resource::dispose);
    }

    /** Runs part of the work, and the cleanup once that part has stopped. */
    public <T> Flux<T> withCleanup(Flux<T> work, Mono<Void> cleanup) {
        return Flux.defer(() -> {
            Disposable hold = hold();
            return hold == null
                    ? Flux.never()
                    : Flux.usingWhen(
                            Mono.just(new WorkScope(description, lease)),
                            part -> part.track(work),
                            part -> part.stopped()
                                    .then(Mono.firstWithSignal(cleanup, cleanupDeadline()))
                                    .doFinally(end -> hold.dispose()));
        });
    }

    /** A live session renews its lease for ever, so a cleanup that hangs is also limited to one session timeout. */
    private Mono<Void> cleanupDeadline() {
        return lease.awaitExpiry()
                .timeout(lease.client().sessionTimeout(), Mono.empty())
                .doOnSuccess(late ->
                        LOG.warn("the cleanup for {} did not finish within the lease and is cancelled", description));
    }
}
