package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.OverrunDetector;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Distributed locks: exclusive locks, shared locks, semaphores and multi-locks. Locks are fair (granted in request
 * order). A lock belongs to a subscription rather than a thread, and is not reentrant.
 *
 * <p>Every call can be cancelled at any time without leaking znodes. With a lasting client, a waiter survives session
 * expiry and rejoins at the back of the queue.
 *
 * <pre>{@code
 * Locks.of(client)
 *         .usingLock("/locks/account-7", fence -> client.get("/accounts/7")
 *                 .flatMap(read -> fence.write(multi -> multi.set("/accounts/7", booked(read.data()), -1))))
 * }</pre>
 */
public final class Locks {
    private final FluxkeeperClient client;

    private Locks(FluxkeeperClient client) {
        this.client = client;
    }

    /** @throws IllegalArgumentException if the client has no session */
    public static Locks of(FluxkeeperClient client) {
        if (client.sessionTimeout().isZero()) {
            throw new IllegalArgumentException("a lock needs a session; this client has none");
        }
        return new Locks(client);
    }

    /** Like {@link #using}, with an exclusive lock on the path. */
    public <T> Flux<T> usingLock(String path, Function<Fence, ? extends Publisher<? extends T>> work) {
        try {
            return using(LockSpec.exclusive(path), work);
        } catch (IllegalArgumentException wrong) {
            return Flux.error(
                    new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong));
        }
    }

    /**
     * Subscribes to the work once the lock is acquired, and releases the lock when the work ends or is cancelled. If
     * the service has been unreachable for almost the session timeout, the work is cancelled before another client can
     * acquire the lock, and the stream fails with {@link LeaseLostException}.
     *
     * @param work runs on the client's event loop and must not block there: blocked work cannot be cancelled and would
     *     overlap with the next holder. Move blocking work to {@code subscribeOn(Schedulers.boundedElastic())}, where
     *     it is interrupted in time
     */
    public <T> Flux<T> using(LockSpec spec, Function<Fence, ? extends Publisher<? extends T>> work) {
        return Flux.usingWhen(
                acquire(spec),
                lease -> whileHeld(
                        lease, spec, OverrunDetector.monitor("the lock on " + spec, () -> work.apply(lease.fence()))),
                Lease::release,
                (lease, failure) -> {
                    Mono<Void> release = lease.release();
                    // The client may be disconnected, so report the failure without waiting for the release.
                    if (failure instanceof LeaseLostException) {
                        release.subscribe();
                        return Mono.empty();
                    }
                    return release;
                },
                Lease::release);
    }

    /**
     * Runs the work until the lease is over, then cancels the work and signals {@link LeaseLostException}. Signalling
     * the error alone would notify the subscriber but leave the work running.
     */
    private static <T> Flux<T> whileHeld(Lease lease, LockSpec spec, Flux<T> work) {
        AtomicBoolean lost = new AtomicBoolean();
        return work.takeUntilOther(lease.over().doOnSuccess(over -> lost.set(true)))
                .concatWith(Mono.defer(() ->
                        lost.get() ? Mono.error(new LeaseLostException("the lock on " + spec, null)) : Mono.empty()));
    }

    /**
     * Acquires the lock, which the caller must release. Set a timeout in the {@link LockSpec}, not with Reactor's
     * {@code timeout} operator. The operator leaks the lock if it fires just as the lock is granted.
     */
    public Mono<Lease> acquire(LockSpec spec) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super Lease> actual) {
                Acquisition acquisition = new Acquisition(client, spec, actual);
                actual.onSubscribe(acquisition);
                acquisition.start();
            }
        };
    }

    /** Streams the holders and waiters in queue order: the current list, then every change. */
    public Flux<List<Contender>> line(String path) {
        return Flux.defer(() -> line(client, ZnodePath.of(path)))
                .onErrorMap(
                        IllegalArgumentException.class,
                        wrong -> new BadRequestException(
                                ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong));
    }

    /** Like {@link #line(String)}, but also works for a client without a session. */
    static Flux<List<Contender>> line(FluxkeeperClient client, ZnodePath path) {
        return Children.of(client, path).map(Contender::inOrder).distinctUntilChanged();
    }
}
