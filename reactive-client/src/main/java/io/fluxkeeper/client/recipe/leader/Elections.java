package io.fluxkeeper.client.recipe.leader;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.lock.Locks;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Leader election for applications. An election is identified by a path, and its candidates become leader in the order
 * they joined. It is implemented as an exclusive lock and has the guarantees of {@link Locks}.
 *
 * <pre>{@code
 * Elections.of(client).lead("/elections/scheduler", term -> schedule(term.fence())).subscribe();
 * }</pre>
 */
public final class Elections {
    private final Locks locks;

    private Elections(Locks locks) {
        this.locks = locks;
    }

    /** @throws IllegalArgumentException if the client has no session */
    public static Elections of(FluxkeeperClient client) {
        return new Elections(Locks.of(client));
    }

    /** Like {@link #lead(LockSpec, Function)}, for the election at the path. */
    public <T> Flux<T> lead(String path, Function<Term, ? extends Publisher<? extends T>> work) {
        try {
            return lead(LockSpec.exclusive(path), work);
        } catch (IllegalArgumentException wrong) {
            return Flux.error(
                    new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong));
        }
    }

    /**
     * Joins the election while subscribed. Subscribes to the work whenever this candidate becomes leader, and cancels
     * the work before another candidate can take over. The candidate then rejoins the election, in a new session if the
     * client is {@linkplain io.fluxkeeper.client.FluxkeeperClientBuilder#lasting lasting}. When the work completes or
     * fails, so does the returned stream, and leadership is released. An outage of any length does not end the stream.
     *
     * @param lockSpec an exclusive lock; {@link LockSpec#heldBy} names the candidate
     * @param work runs on the client's event loop and must not block there: blocked work cannot be cancelled and would
     *     overlap with the next leader. Move blocking work to {@code subscribeOn(Schedulers.boundedElastic())}, where
     *     it is interrupted in time
     */
    public <T> Flux<T> lead(LockSpec lockSpec, Function<Term, ? extends Publisher<? extends T>> work) {
        return Flux.defer(() -> {
            AtomicBoolean again = new AtomicBoolean();
            return Flux.defer(() -> term(lockSpec, work, again)).repeat(again::get);
        });
    }

    /**
     * Waits for leadership and runs the work for one term.
     *
     * @param again set to true if the candidate should rejoin after this term
     */
    private <T> Flux<T> term(
            LockSpec lockSpec, Function<Term, ? extends Publisher<? extends T>> work, AtomicBoolean again) {
        again.set(false);
        Sinks.Empty<Void> resigned = Sinks.empty();
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> stop = resigned.asMono().doOnSuccess(nothing -> again.set(true));
        Function<Fence, Flux<T>> led = fence -> Flux.<T>from(work.apply(new Term(fence, resigned, over.asMono())))
                .takeUntilOther(stop);
        return locks.<T>using(lockSpec, led)
                .onErrorResume(LeaseLostException.class, lost -> {
                    again.set(true);
                    return Flux.empty();
                })
                .doFinally(end -> over.tryEmitEmpty());
    }

    /** Streams the list of candidates, leader first: the current list, then every change. */
    public Flux<List<Contender>> candidates(String path) {
        return locks.line(path);
    }

    /** Streams the leader (empty if there is none): the current one, then every change. */
    public Flux<Optional<Contender>> leader(String path) {
        return candidates(path)
                .map(candidates -> candidates.stream().findFirst())
                .distinctUntilChanged();
    }
}
