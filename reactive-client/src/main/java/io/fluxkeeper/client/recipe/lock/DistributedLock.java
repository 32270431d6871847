package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.client.recipe.support.WorkScope.AtShutdown;
import io.fluxkeeper.client.support.FatalErrors;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A distributed lock: exclusive, shared, semaphore permits, or several at once. Locks are fair (granted in request
 * order). A lock belongs to a subscription rather than a thread, and is {@linkplain LockSpec#reentrant reentrant} only on request. Immutable.
 *
 * <p>Every call can be cancelled at any time without leaking znodes. With a lasting client, a waiter survives session
 * expiry and rejoins at the back of the queue.
 *
 * <pre>{@code
 * DistributedLock.of("/locks/account-7").withLock(client, fence -> book(fence)).subscribe();
 * }</pre>
 */
public final class DistributedLock {
    private final LockSpec spec;

    private DistributedLock(LockSpec spec) {
        this.spec = spec;
    }

    /**
     * Returns an exclusive lock.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static DistributedLock of(String path) {
        return of(LockSpec.exclusive(path));
    }

    /** Returns the lock described by the spec: shared, semaphore permits, several locks at once, or with options. */
    public static DistributedLock of(LockSpec spec) {
        return new DistributedLock(spec);
    }

    /**
     * Acquires the lock, runs the work to its end, releases the lock, and then emits the work's result. A caller that cancels stops
     * waiting for the lock, but work that has begun goes on and keeps the lock. Only the loss of the lease cancels the work, and
     * the result then fails with {@link LeaseLostException}. The {@code timeLimit} of a job that has called this method does not cancel it.
     *
     * <p>A shutdown gives the work {@linkplain FluxkeeperClient#close time to end}, and then cancels it like that of {@link #using}.
     *
     * @param work is called on the client's event loop and must not block there; it may switch to another scheduler
     */
    public <T> Mono<T> withLock(FluxkeeperClient client, Function<Fence, ? extends Mono<? extends T>> work) {
        Mono<T> locked = Mono.create(caller -> {
            DetachedWork<T> detached = new DetachedWork<>(client, spec, caller);
            HeldLocks outer = HeldLocks.of(caller.contextView(), spec);
            detached.subscribe(using(client, fence -> detached.begin(work, fence), outer, AtShutdown.AWAIT));
        });
        return FatalErrors.guard(
                Mono.fromDirect(ClientInternals.shutdown(client).staysStopped(locked.flux())));
    }

    /**
     * Like {@link #withLock}, for work that streams or has no end, and that the caller can cancel. The lock is released once
     * the work has ended or was cancelled, and its code on Reactor's schedulers has returned. For other threads, see {@link Work}. If
     * the service has been unreachable for almost the session timeout, the work is cancelled before another client can
     * acquire the lock, and the stream fails with {@link LeaseLostException}.
     *
     * @param work runs on the client's event loop and must not block there; see {@link Work}
     */
    public <T> Flux<T> using(FluxkeeperClient client, Function<Fence, ? extends Publisher<? extends T>> work) {
        Flux<T> locked = Flux.deferContextual(
                context -> using(client, work, HeldLocks.of(context, spec), AtShutdown.CANCEL_AND_FAIL));
        return ClientInternals.shutdown(client).staysStopped(locked);
    }

    private <T> Flux<T> using(
            FluxkeeperClient client,
            Function<Fence, ? extends Publisher<? extends T>> work,
            @Nullable HeldLocks outer,
            AtShutdown atShutdown) {
        return Flux.usingWhen(
                acquire(client),
                lease -> FatalErrors.isolate(lease.<T>run(work, outer, atShutdown)),
                Lease::release,
                (lease, failure) -> {
                    // The client may be disconnected, so report the failure without waiting for the release.
                    if (failure instanceof LeaseLostException) {
                        lease.release().subscribe();
                        return Mono.empty();
                    }
                    return lease.release();
                },
                Lease::release);
    }

    /**
     * Acquires the lock, which the caller must release. A timeout in the {@link LockSpec} says why the lock was not acquired; Reactor's {@code timeout} operator works too.
     */
    public Mono<Lease> acquire(FluxkeeperClient client) {
        return Mono.defer(() -> {
            requireSession(client);
            Mono<Lease> acquired = new Mono<>() {
                @Override
                public void subscribe(CoreSubscriber<? super Lease> actual) {
                    Acquisition acquisition = new Acquisition(client, spec, actual);
                    actual.onSubscribe(acquisition);
                    acquisition.start();
                }
            };
            return RecipeMeters.of(client).timeLockWait(spec.parts().get(0).path(), acquired);
        });
    }

    private static void requireSession(FluxkeeperClient client) {
        if (client.sessionTimeout().isZero()) {
            throw new IllegalArgumentException("a lock needs a session, but this client was built withoutSession()");
        }
    }

    /**
     * Streams the holders and waiters: the current list, then every change. For a multi-lock, covers only the first
     * lock.
     */
    public Flux<List<Contender>> line(FluxkeeperClient client) {
        return Children.of(client, spec.parts().get(0).path())
                .map(Contender::inOrder)
                .distinctUntilChanged();
    }

    @Override
    public String toString() {
        return spec.toString();
    }
}
