package io.fluxkeeper.client.recipe.leader;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.lock.Locks;
import io.fluxkeeper.client.recipe.support.Arguments;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** @deprecated Use {@link Election}, to which this class delegates. */
@Deprecated
public final class Elections {
    private final FluxkeeperClient client;
    private final Locks locks;

    private Elections(FluxkeeperClient client) {
        this.client = client;
        this.locks = Locks.of(client);
    }

    public static Elections of(FluxkeeperClient client) {
        return new Elections(client);
    }

    public <T> Flux<T> lead(String path, Function<Term, ? extends Publisher<? extends T>> work) {
        return Flux.from(Arguments.checked(() -> this.<T>lead(LockSpec.exclusive(path), work)));
    }

    public <T> Flux<T> lead(LockSpec lockSpec, Function<Term, ? extends Publisher<? extends T>> work) {
        return new Election(lockSpec).lead(client, work);
    }

    public Flux<List<Contender>> candidates(String path) {
        return locks.line(path);
    }

    public Flux<Optional<Contender>> leader(String path) {
        return candidates(path)
                .map(candidates -> candidates.stream().findFirst())
                .distinctUntilChanged();
    }
}
