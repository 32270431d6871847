package io.fluxkeeper.client.recipe.leader;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * The election of one leader among all candidates at a path, with the guarantees of {@link Elections}. Immutable.
 *
 * <pre>{@code
 * Election.of("/offices/scheduler").lead(client, term -> schedule(term.fence())).subscribe();
 * }</pre>
 */
public final class Election {
    private final LockSpec office;

    private Election(LockSpec office) {
        this.office = office;
    }

    /** @throws IllegalArgumentException that says what is wrong with the path */
    public static Election of(String path) {
        return new Election(LockSpec.exclusive(path));
    }

    /** The name under which others see this candidate. */
    public Election candidate(String name) {
        return new Election(office.heldBy(name));
    }

    /** How long before another could lead the work is cancelled; see {@link LockSpec#notice(Duration)}. */
    public Election notice(Duration ahead) {
        return new Election(office.notice(ahead));
    }

    /** A candidate while subscribed to, which runs the work whenever it leads; see {@link Elections#lead(LockSpec, Function)}. */
    public <T> Flux<T> lead(FluxkeeperClient client, Function<Term, ? extends Publisher<? extends T>> work) {
        return Flux.defer(() -> Elections.of(client).lead(office, work));
    }

    /** All candidates, the leader first; now and after each change. */
    public Flux<List<Contender>> candidates(FluxkeeperClient client) {
        return DistributedLock.of(office).line(client);
    }

    /** Who leads, empty for nobody; now and after each change. */
    public Flux<Optional<Contender>> leader(FluxkeeperClient client) {
        return candidates(client).map(all -> all.stream().findFirst()).distinctUntilChanged();
    }

    @Override
    public String toString() {
        return office.toString();
    }
}
