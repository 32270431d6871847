package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.Closing;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.Shutdown;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * An acquired lock. It belongs to this object rather than to a thread, and is held until it is released or its session
 * ends. {@link DistributedLock#withLock} manages the lease automatically.
 */
public final class Lease implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

    private final Grant grant;
    private final WorkScope scope;
    private final Disposable exitGuard;
    private final AtomicBoolean releasing = new AtomicBoolean();
    private final Sinks.Empty<Void> released = Sinks.empty();

    /** Completes when the lock is lost or released. */
    private final Sinks.Empty<Void> ended = Sinks.empty();

    /** Whether the holder has called {@link #over} or {@link #left}, and so can learn of a loss. */
    private volatile boolean monitored;

    /** Completes when the client closes while the holder waits for {@link #over}. */
    private final Sinks.Empty<Void> told = Sinks.empty();

    private volatile boolean closing;

    Lease(Grant grant) {
        this.grant = grant;
        this.scope = new WorkScope(grant.description, grant.timer);
        this.exitGuard = ClientInternals.shutdown(grant.timer.client()).keepSessionAtExit(Mono.defer(this::lost));
    }

    void end() {
        ended.tryEmitEmpty();
        exitGuard.dispose();
    }

    public Fence fence() {
        return grant.fence;
    }

    /**
     * How long the lock is guaranteed to be held without further contact with the service; zero when work must stop.
     */
    public Duration left() {
        monitored = true;
        return closing || releasing.get() || grant.isLost() ? Duration.ZERO : grant.timer.left();
    }

    /**
     * Completes when work must stop: shortly before another client could acquire the lock ({@link LockSpec#notice}), or
     * when the lock is released. Also completes when the client learns that the lock node was deleted, in which case
     * another client may already hold the lock. A client that closes completes it too, and keeps its session
     * until the release. May signal on the client's event loop.
     */
    public Mono<Void> over() {
        monitored = true;
        Shutdown shutdown = ClientInternals.shutdown(grant.timer.client());
        Mono<Void> noticeAtClose = Mono.defer(() -> {
            closing = true;
            told.tryEmitEmpty();
            return shutdown.keepingSessionForRelease(lost());
        });
        return Mono.using(
                () -> shutdown.onClose(noticeAtClose),
                _ -> Mono.firstWithSignal(told.asMono(), lost()),
                Disposable::dispose);
    }

    private Mono<Void> lost() {
        return Mono.firstWithSignal(ended.asMono(), grant.timer.awaitExpiry());
    }

    /**
     * Releases the lock after this client's earlier writes. The returned {@code Mono} never fails, and completes when
     * the next waiter can acquire the lock. Idempotent; cancelling does not stop the release.
     */
    public Mono<Void> release() {
        return Mono.defer(() -> {
            if (releasing.compareAndSet(false, true)) {
                if (!monitored && (grant.isLost() || grant.timer.left().isZero())) {
                    LOG.warn(
                            "{} was lost before its release, so another holder may have overlapped; use"
                                    + " DistributedLock.using, or stop the work when Lease.over() completes",
                            grant.description);
                }
                scope.stopped()
                        .then(Mono.defer(() -> grant.release(this)))
                        .doOnTerminate(this::end)
                        .subscribe(null, released::tryEmitError, released::tryEmitEmpty);
            }
            return FatalErrors.guard(released.asMono());
        });
    }

    /** Runs the work until the lease is over. {@link #release} then waits until the work has stopped. */
    <T> Flux<T> run(
            Function<Fence, ? extends Publisher<? extends T>> work,
            @Nullable HeldLocks outer,
            WorkScope.AtShutdown atShutdown) {
        monitored = true;
        exitGuard.dispose(); // the scope keeps the session for as long as the work runs
        return scope.run(
                () -> Flux.<T>from(OverrunDetector.nonNull(work.apply(grant.fence)))
                        .contextWrite(context -> HeldLocks.add(context, grant, outer)),
                lost().then(Mono.error(() -> new LeaseLostException(grant.description, null))),
                atShutdown);
    }

    /** Releases the lock, and waits up to the session timeout for the release. Does not wait on an event loop. */
    @Override
    public void close() {
        Closing.run(release().timeout(grant.timer.client().sessionTimeout(), Mono.empty()));
    }

    @Override
    public String toString() {
        return "lease of " + grant.fence;
    }
}
