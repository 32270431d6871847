package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Arguments;
import java.util.List;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** @deprecated Use {@link DistributedLock}, to which this class delegates. */
@Deprecated
public final class Locks {
    private final FluxkeeperClient client;

    private Locks(FluxkeeperClient client) {
        this.client = client;
    }

    public static Locks of(FluxkeeperClient client) {
        DistributedLock.requireSession(client);
        return new Locks(client);
    }

    public <T> Flux<T> usingLock(String path, Function<Fence, ? extends Publisher<? extends T>> work) {
        return Flux.from(Arguments.checked(() -> this.<T>using(LockSpec.exclusive(path), work)));
    }

    public <T> Flux<T> using(LockSpec spec, Function<Fence, ? extends Publisher<? extends T>> work) {
        return DistributedLock.of(spec).using(client, work);
    }

    public Mono<Lease> acquire(LockSpec spec) {
        return DistributedLock.of(spec).acquire(client);
    }

    public Flux<List<Contender>> line(String path) {
        return Flux.from(Arguments.checked(() -> DistributedLock.of(path).line(client)));
    }
}
