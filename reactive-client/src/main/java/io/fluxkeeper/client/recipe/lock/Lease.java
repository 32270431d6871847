package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.Closing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * An acquired lock. It belongs to this object rather than to a thread, and is held until it is released or its session
 * ends. {@link DistributedLock#using} manages the lease automatically.
 */
public final class Lease implements AutoCloseable {
    private final LockNodes nodes;
    private final LeaseTimer leaseTimer;
    private final Fence fence;
    private final String description;
    private final WorkScope scope;
    private final AtomicBoolean releasing = new AtomicBoolean();
    private final Sinks.Empty<Void> released = Sinks.empty();

    /** Completes when another client has deleted the lock nodes. */
    private final Sinks.Empty<Void> gone = Sinks.empty();

    private final Disposable presence;
    private volatile boolean held = true;

    /** @param queues the wait queues in which the lock was granted */
    Lease(LockNodes nodes, List<WaitQueue> queues, LeaseTimer leaseTimer, LockSpec spec) {
        this.nodes = nodes;
        this.leaseTimer = leaseTimer;
        this.description = "the lock on " + spec;
        this.scope = new WorkScope(description, leaseTimer);
        this.fence = Fence.of(nodes.session(), description, nodes.taken(), nodes.paths());
        this.presence = LockNodeMonitor.awaitLoss(leaseTimer, queues).subscribe(null, ended -> lose(), this::lose);
    }

    /** Marks the lock as lost, because a lock node was deleted or the session ended. */
    private void lose() {
        held = false;
        gone.tryEmitEmpty();
    }

    public Fence fence() {
        return fence;
    }

    /**
     * How long the lock is guaranteed to be held without further contact with the service; zero when work must stop.
     */
    public Duration left() {
        return releasing.get() || !held ? Duration.ZERO : leaseTimer.left();
    }

    /**
     * Completes when work must stop: shortly before another client could acquire the lock ({@link LockSpec#notice}), or
     * when the lock is released. Also completes when the client learns that the lock node was deleted, in which case
     * another client may already hold the lock. Signals on Reactor's parallel scheduler or the client's event loop.
     */
    public Mono<Void> over() {
        return Mono.firstWithSignal(leaseTimer.awaitExpiry(), gone.asMono(), released.asMono());
    }

    /**
     * Releases the lock after this client's earlier writes. The returned {@code Mono} never fails, and completes when
     * the next waiter can acquire the lock. Idempotent; cancelling does not stop the release.
     */
    public Mono<Void> release() {
        return Mono.defer(() -> {
            if (releasing.compareAndSet(false, true)) {
                scope.stopped()
                        .doOnSuccess(stopped -> presence.dispose()) // stop watching before deleting the lock nodes
                        .then(Mono.defer(nodes::delete))
                        .subscribe(null, released::tryEmitError, released::tryEmitEmpty);
            }
            return released.asMono();
        });
    }

    /** Runs the work until the lease is over. {@link #release} then waits until the work has stopped. */
    <T> Flux<T> run(Function<Fence, ? extends Publisher<? extends T>> work) {
        return scope.run(
                () -> work.apply(fence), over().then(Mono.error(() -> new LeaseLostException(description, null))));
    }

    /** Releases the lock, and waits up to the session timeout for the release. Does not wait on an event loop. */
    @Override
    public void close() {
        Closing.run(release().timeout(nodes.session().sessionTimeout(), Mono.empty()));
    }

    @Override
    public String toString() {
        return "lease of " + fence;
    }
}
