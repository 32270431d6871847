package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/** One subscription to {@link DistributedLock#withLock}. The caller can cancel the wait for the lock, but not the work. Thread-safe. */
final class DetachedWork<T> {
    private static final Logger LOG = LoggerFactory.getLogger(DistributedLock.class);

    private enum State {
        WAITING,
        RUNNING,
        CANCELLED
    }

    private final FluxkeeperClient client;
    private final LockSpec spec;
    private final MonoSink<T> caller;
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private final Disposable.Swap subscription = Disposables.swap();
    private final Disposable.Swap closeStep = Disposables.swap();
    private final Sinks.Empty<Void> ended = Sinks.empty();

    DetachedWork(FluxkeeperClient client, LockSpec spec, MonoSink<T> caller) {
        this.client = client;
        this.spec = spec;
        this.caller = caller;
    }

    /** @param locked must call {@link #begin} once it has the lock */
    void subscribe(Flux<T> locked) {
        caller.onCancel(this::cancel);
        if (state.get() == State.CANCELLED) {
            return;
        }
        subscription.update(locked.singleOrEmpty()
                .singleOptional()
                .doFinally(end -> {
                    ended.tryEmitEmpty();
                    closeStep.dispose();
                })
                .subscribe(
                        result -> caller.success(result.orElse(null)),
                        this::fail,
                        null,
                        Context.of(caller.contextView())));
    }

    /** Returns the work, unless the caller has cancelled. */
    Mono<? extends T> begin(Function<Fence, ? extends Mono<? extends T>> work, Fence fence) {
        if (!state.compareAndSet(State.WAITING, State.RUNNING)) {
            return Mono.empty();
        }
        // Otherwise the session could close between the work's end and its result, which would then be a lost lease.
        closeStep.update(ClientInternals.shutdown(client).onStop(ended.asMono()));
        return OverrunDetector.nonNull(work.apply(fence));
    }

    private void cancel() {
        if (state.getAndSet(State.CANCELLED) == State.WAITING) {
            subscription.dispose();
        }
    }

    private void fail(Throwable failure) {
        if (state.get() == State.CANCELLED) {
            LOG.warn("the work under the lock on {} failed after its caller had cancelled", spec, failure);
        } else {
            caller.error(failure);
        }
    }
}
