package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.client.recipe.support.Overrun;
import io.fluxkeeper.client.recipe.support.Tenure;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Consumes elements for one subscriber: claims the first unclaimed element, runs the work, and then deletes the element
 * and its claim together.
 */
final class Consumer {
    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    private final FluxkeeperClient client;
    private final Shelf shelf;

    /** Recreates the queue if it has been deleted. */
    private final Mono<Void> preparing;

    /** Maximum number of attempts per element. */
    private final int attempts;

    /** Elements that are claimed, or about to be. */
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();

    Consumer(FluxkeeperClient client, Shelf shelf, Mono<Void> preparing, int attempts) {
        this.client = client;
        this.shelf = shelf;
        this.preparing = preparing;
        this.attempts = attempts;
    }

    /**
     * Waits for an element and processes it. Completes when the work is done, or was cancelled because the session may
     * have expired. An unparsable element counts as a failed attempt, but does not fail the stream.
     *
     * @param reading the decoder, which returns null for JSON null and throws {@link IllegalArgumentException} for
     *     invalid data
     */
    <T, R> Flux<R> takeOne(
            Function<byte @Nullable [], @Nullable T> reading,
            Function<? super T, ? extends Publisher<? extends R>> work) {
        return next().flatMapMany(claim -> {
            T element;
            try {
                element = reading.apply(claim.data());
            } catch (IllegalArgumentException unreadable) {
                LOG.warn("{} {}", claim, unreadable.getMessage());
                return this.<R>failed(claim, unreadable).doFinally(end -> giveBack(claim.name()));
            }
            return whileOurs(claim, () -> work.apply(element)).doFinally(end -> giveBack(claim.name()));
        });
    }

    private <R> Flux<R> whileOurs(Claim claim, Supplier<? extends Publisher<? extends R>> work) {
        Mono<Void> over = Tenure.of(claim.session(), claim.id(), null).over();
        return Overrun.<R>noticed(claim.toString(), work)
                .takeUntilOther(over.then(Mono.error(() -> new SessionExpiredException(claim.id()))))
                .collectList()
                .delayUntil(results -> claim.done().doOnSuccess(removed -> claimed.remove(claim.name())))
                .flatMapIterable(results -> results)
                .onErrorComplete(SessionExpiredException.class)
                .onErrorResume(failure ->
                        this.<R>failed(claim, failure).takeUntilOther(over).concatWith(Mono.error(failure)));
    }

    /** Records a failed attempt, and completes once the element has been moved out of the ready queue. */
    private <R> Flux<R> failed(Claim claim, Throwable why) {
        return claim.failed(why, attempts)
                .doOnSuccess(moved -> claimed.remove(claim.name()))
                .thenMany(Flux.empty());
    }

    private Mono<Claim> next() {
        return client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .next()
                .switchIfEmpty(Mono.error(() -> new SessionExpiredException(null)))
                .flatMap(opened -> Mono.defer(() -> look(client.inSession(opened.session()), opened.session()))
                        .onErrorResume(NoNodeException.class, deleted -> preparing.then(Mono.error(deleted)))
                        .retryWhen(Outlasting.of(this))
                        .repeatWhenEmpty(again -> again))
                .onErrorResume(
                        SessionExpiredException.class, over -> over.session() == null ? Mono.error(over) : next());
    }

    /** Claims the first available element. If there is none, waits for a change and completes empty. */
    private Mono<Claim> look(FluxkeeperClient session, SessionId id) {
        Zxid seen = client.lastSeen();
        return names(shelf.later())
                .filter(Shelf::isLaterName)
                .next()
                .defaultIfEmpty("")
                .flatMap(later -> {
                    long wait = later.isEmpty() ? Long.MAX_VALUE : Shelf.dueMillis(later) - Shelf.nowMillis();
                    if (wait <= 0) {
                        return makeReady(session, later).then(Mono.defer(() -> look(session, id)));
                    }
                    return names(shelf.claims())
                            .collect(HashSet<String>::new, HashSet::add)
                            .flatMapMany(taken -> names(shelf.ready()).filter(name -> !taken.contains(name)))
                            .concatMap(name -> claim(session, id, name), 1)
                            .next()
                            .switchIfEmpty(change(seen, wait).then(Mono.empty()));
                });
    }

    private Flux<String> names(ZnodePath directory) {
        return client.childNames(ChildrenSpec.of(directory.value()));
    }

    private Mono<Void> change(Zxid since, long waitMillis) {
        Mono<?> changed = client.watch(WatchSpec.subtree(shelf.path().value()).after(since))
                .next();
        return waitMillis == Long.MAX_VALUE
                ? changed.then()
                : Mono.firstWithSignal(
                        changed.then(),
                        Mono.delay(Duration.ofMillis(waitMillis)).then());
    }

    /**
     * Atomically moves a delayed element that is due to the ready queue. Does nothing if another consumer was faster.
     */
    private Mono<Void> makeReady(FluxkeeperClient session, String name) {
        String place = shelf.later().child(name).value();
        String before = Shelf.nameBefore(name);
        String ready = before == null
                ? shelf.readyPlace(Shelf.priority(name))
                : shelf.ready().child(before).value();
        CreateMode mode = before == null ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
        return client.get(place)
                .flatMap(read -> session.multi()
                        .delete(place, -1)
                        .create(ready, read.data(), mode)
                        .commit())
                .then()
                .onErrorComplete(NoNodeException.class);
    }

    /** Empty if the element is already claimed or gone. */
    private Mono<Claim> claim(FluxkeeperClient session, SessionId id, String name) {
        if (!claimed.add(name)) {
            return Mono.empty();
        }
        return session.create(shelf.claims().child(name).value(), null, CreateMode.EPHEMERAL)
                .flatMap(created -> client.get(shelf.ready().child(name).value()))
                .map(read -> new Claim(shelf, name, session, id, read.stat().czxid(), read.data()))
                .onErrorResume(NodeExistsException.class, others -> {
                    claimed.remove(name);
                    return Mono.empty();
                })
                .onErrorResume(NoNodeException.class, done -> {
                    giveBack(name);
                    return Mono.empty();
                })
                .doOnError(failure -> giveBack(name));
    }

    /** Releases all claims. Call this only after all work has stopped. */
    void giveBackAll() {
        List.copyOf(claimed).forEach(this::giveBack);
    }

    /** Deletes the claim after all earlier writes. If that fails, the claim is deleted when the session ends. */
    private void giveBack(String name) {
        if (claimed.remove(name)) {
            client.delete(shelf.claims().child(name).value())
                    .then()
                    .onErrorComplete(NoNodeException.class)
                    .retryWhen(Outlasting.of("a claim of " + name))
                    .subscribe(null, goneWithItsSession -> {});
        }
    }

    @Override
    public String toString() {
        return "a consumer of " + shelf.path();
    }
}
