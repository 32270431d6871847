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
 * Leader election among the candidates at one path, with the guarantees of {@link Elections}. Immutable.
 *
 * <pre>{@code
 * Election.of("/elections/scheduler").lead(client, term -> schedule(term.fence())).subscribe();
 * }</pre>
 */
public final class Election {
    private final LockSpec lockSpec;

    private Election(LockSpec lockSpec) {
        this.lockSpec = lockSpec;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static Election of(String path) {
        return new Election(LockSpec.exclusive(path));
    }

    /** Sets the name under which other clients see this candidate. */
    public Election candidate(String name) {
        return new Election(lockSpec.heldBy(name));
    }

    /**
     * Sets the safety margin: the work is cancelled this long before another candidate could become leader. See
     * {@link LockSpec#notice(Duration)}.
     */
    public Election notice(Duration ahead) {
        return new Election(lockSpec.notice(ahead));
    }

    /**
     * Joins the election while subscribed, and runs the work whenever this candidate is the leader; see
     * {@link Elections#lead(LockSpec, Function)}.
     */
    public <T> Flux<T> lead(FluxkeeperClient client, Function<Term, ? extends Publisher<? extends T>> work) {
        return Flux.defer(() -> Elections.of(client).lead(lockSpec, work));
    }

    /** Streams the list of candidates, leader first: the current list, then every change. */
    public Flux<List<Contender>> candidates(FluxkeeperClient client) {
        return DistributedLock.of(lockSpec).line(client);
    }

    /** Streams the leader (empty if there is none): the current one, then every change. */
    public Flux<Optional<Contender>> leader(FluxkeeperClient client) {
        return candidates(client).map(all -> all.stream().findFirst()).distinctUntilChanged();
    }

    @Override
    public String toString() {
        return lockSpec.toString();
    }
}
