package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import java.util.List;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A distributed lock, with the guarantees of {@link Locks}. Immutable.
 *
 * <pre>{@code
 * DistributedLock.of("/locks/account-7").using(client, fence -> book(fence)).subscribe();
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

    /** Holds the lock while the work runs, and cancels the work before the lock is lost; see {@link Locks#using}. */
    public <T> Flux<T> using(FluxkeeperClient client, Function<Fence, ? extends Publisher<? extends T>> work) {
        return Flux.defer(() -> Locks.of(client).using(spec, work));
    }

    /** Acquires the lock, which the caller must release; see {@link Locks#acquire}. */
    public Mono<Lease> acquire(FluxkeeperClient client) {
        return Mono.defer(() -> Locks.of(client).acquire(spec));
    }

    /**
     * Streams the holders and waiters: the current list, then every change. For a multi-lock, covers only the first
     * lock.
     */
    public Flux<List<Contender>> line(FluxkeeperClient client) {
        return Locks.line(client, spec.parts().get(0).path());
    }

    @Override
    public String toString() {
        return spec.toString();
    }
}
