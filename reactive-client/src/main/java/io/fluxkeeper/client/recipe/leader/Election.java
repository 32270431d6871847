package io.fluxkeeper.client.recipe.leader;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Leader election among the candidates at one path, who become leader in the order they joined. An election is an
 * exclusive lock, with the guarantees of {@link DistributedLock}. Immutable.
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
     * Joins the election while subscribed. Subscribes to the work whenever this candidate becomes leader, and cancels
     * the work before another candidate can take over. The candidate then rejoins the election, in a new session if the
     * client is {@linkplain io.fluxkeeper.client.FluxkeeperClientBuilder#lasting lasting}. When the work completes or
     * fails, so does the returned stream, and leadership is released. An outage of any length does not end the stream.
     *
     * @param work runs on the client's event loop and must not block there; see {@link Work}
     */
    public <T> Flux<T> lead(FluxkeeperClient client, Function<Term, ? extends Publisher<? extends T>> work) {
        Flux<T> terms = Flux.defer(() -> {
            AtomicBoolean again = new AtomicBoolean();
            return Flux.defer(() -> term(client, work, again)).repeat(again::get);
        });
        return ClientInternals.shutdown(client).staysStopped(terms);
    }

    /**
     * Waits for leadership and runs the work for one term.
     *
     * @param again set to true if the candidate should rejoin after this term
     */
    private <T> Flux<T> term(
            FluxkeeperClient client, Function<Term, ? extends Publisher<? extends T>> work, AtomicBoolean again) {
        again.set(false);
        Sinks.Empty<Void> resigned = Sinks.empty();
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> stop = resigned.asMono().doOnSuccess(nothing -> again.set(true));
        Function<Fence, Flux<T>> led = fence -> Flux.<T>from(work.apply(new Term(fence, resigned, over.asMono())))
                .takeUntilOther(stop);
        return DistributedLock.of(lockSpec)
                .<T>using(client, led)
                .onErrorResume(LeaseLostException.class, lost -> {
                    again.set(true);
                    return Flux.empty();
                })
                .doFinally(end -> over.tryEmitEmpty());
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
