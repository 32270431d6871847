package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.Overrun;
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
 * Locks of an ensemble: exclusive, shared, permits of a semaphore, and several at once. Fair, in the order in which they were
 * asked for. A lock belongs to whoever subscribed, not to a thread, and is not reentrant.
 *
 * <p>Everything may be cancelled at any moment, and leaves no znode behind. With a lasting client whoever waits outlives its
 * session, at the end of the line.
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

    /** @throws IllegalArgumentException for a client without a session, which could not hold anything */
    public static Locks of(FluxkeeperClient client) {
        if (client.sessionTimeout().isZero()) {
            throw new IllegalArgumentException("a lock needs a session; this client has none");
        }
        return new Locks(client);
    }

    /** As {@link #using}, with the exclusive lock of that path. */
    public <T> Flux<T> usingLock(String path, Function<Fence, ? extends Publisher<? extends T>> work) {
        try {
            return using(LockSpec.exclusive(path), work);
        } catch (IllegalArgumentException wrong) {
            return Flux.error(
                    new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong));
        }
    }

    /**
     * Subscribes to the work once the lock is had, and releases it when the work ends or is cancelled. When the lock may soon
     * be somebody else's, because the service was not heard for almost the session's timeout, the work is cancelled first and
     * this fails with {@link LeaseLostException}.
     *
     * @param work on the client's event loop, where it must not block: what blocks cannot be cancelled, and goes on while somebody
     *     else has the lock. Put it on a thread of its own, by {@code subscribeOn(Schedulers.boundedElastic())}: that is
     *     interrupted in time
     */
    public <T> Flux<T> using(LockSpec spec, Function<Fence, ? extends Publisher<? extends T>> work) {
        return Flux.usingWhen(
                acquire(spec),
                lease ->
                        whileHeld(lease, spec, Overrun.noticed("the lock of " + spec, () -> work.apply(lease.fence()))),
                Lease::release,
                (lease, failure) -> {
                    Mono<Void> release = lease.release();
                    if (failure instanceof LeaseLostException) { // the service may be out of reach: tell it now
                        release.subscribe();
                        return Mono.empty();
                    }
                    return release;
                },
                Lease::release);
    }

    /** The work is cancelled before this fails: an error that ends it from outside would leave it running. */
    private static <T> Flux<T> whileHeld(Lease lease, LockSpec spec, Flux<T> work) {
        AtomicBoolean lost = new AtomicBoolean();
        return work.takeUntilOther(lease.over().doOnSuccess(over -> lost.set(true)))
                .concatWith(Mono.defer(() ->
                        lost.get() ? Mono.error(new LeaseLostException("the lock of " + spec, null)) : Mono.empty()));
    }

    /**
     * The lock, to be released by hand. Give the time to wait in the {@link LockSpec}: a {@code timeout} behind this, which
     * strikes at the very moment the lock comes, would drop it unreleased.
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

    /** Those who have the lock or wait for it, in the order of their calls. At once, and after each change. */
    public Flux<List<Contender>> line(String path) {
        return Flux.defer(() -> line(client, ZnodePath.of(path)))
                .onErrorMap(
                        IllegalArgumentException.class,
                        wrong -> new BadRequestException(
                                ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong));
    }

    /** Needs no session. */
    static Flux<List<Contender>> line(FluxkeeperClient client, ZnodePath path) {
        return Children.of(client, path).map(Contender::inOrder).distinctUntilChanged();
    }
}
