package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import java.util.List;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A lock that all programs share, with the guarantees of {@link Locks}. Immutable.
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

    /** An exclusive lock. @throws IllegalArgumentException that says what is wrong with the path */
    public static DistributedLock of(String path) {
        return of(LockSpec.exclusive(path));
    }

    /** A shared lock, permits, several locks at once, or one with options. */
    public static DistributedLock of(LockSpec spec) {
        return new DistributedLock(spec);
    }

    /** Holds the lock while the work runs, and cancels the work before the lock is lost; see {@link Locks#using}. */
    public <T> Flux<T> using(FluxkeeperClient client, Function<Fence, ? extends Publisher<? extends T>> work) {
        return Flux.defer(() -> Locks.of(client).using(spec, work));
    }

    /** The lock, to be released by hand; see {@link Locks#acquire}. */
    public Mono<Lease> acquire(FluxkeeperClient client) {
        return Mono.defer(() -> Locks.of(client).acquire(spec));
    }

    /** Who holds the lock and who waits, now and after each change. Of several locks at once, that of the first. */
    public Flux<List<Contender>> line(FluxkeeperClient client) {
        return Locks.line(client, spec.parts().get(0).path());
    }

    @Override
    public String toString() {
        return spec.toString();
    }
}
