package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
final class QueueConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);

    private final FluxkeeperClient client;
    private final QueueLayout layout;

    /** Recreates the queue if it has been deleted. */
    private final Function<FluxkeeperClient, Mono<Void>> preparing;

    /** Maximum number of attempts per element. */
    private final int attempts;

    /** The elements that this consumer has claimed or is trying to claim. */
    private final Map<String, Owner> claimed = new ConcurrentHashMap<>();

    /** The session that owns a claim, and the scope that tracks the work on the claimed element. */
    private record Owner(FluxkeeperClient session, WorkScope scope) {}

    QueueConsumer(
            FluxkeeperClient client,
            QueueLayout layout,
            Function<FluxkeeperClient, Mono<Void>> preparing,
            int attempts) {
        this.client = client;
        this.layout = layout;
        this.preparing = preparing;
        this.attempts = attempts;
    }

    /**
     * Waits for an element and processes it. Completes when the work is done, or was cancelled because the session may
     * have expired. An unparsable element counts as a failed attempt, but does not fail the stream.
     *
     * @param reading decodes an element's data; returns null for JSON null and throws {@link IllegalArgumentException}
     *     for invalid data
     */
    <T, R> Flux<R> consumeOne(
            Function<byte @Nullable [], @Nullable T> reading,
            Function<? super T, ? extends Publisher<? extends R>> work) {
        return next().flatMapMany(claim -> {
            T element;
            try {
                element = reading.apply(claim.data());
            } catch (IllegalArgumentException unreadable) {
                LOG.warn("{} {}", claim, unreadable.getMessage());
                return this.<R>failed(claim, unreadable).doFinally(end -> releaseClaim(claim.name()));
            }
            return runWhileClaimed(claim, () -> work.apply(element)).doFinally(end -> releaseClaim(claim.name()));
        });
    }

    private <R> Flux<R> runWhileClaimed(Claim claim, Supplier<? extends Publisher<? extends R>> work) {
        Mono<Void> leaseExpiry =
                LeaseTimer.of(claim.session(), claim.id(), null).awaitExpiry();
        return claim.scope()
                .<R>run(work, leaseExpiry.then(Mono.error(() -> new SessionExpiredException(claim.id()))))
                .collectList()
                .delayUntil(results -> claim.done().doOnSuccess(removed -> claimed.remove(claim.name())))
                .flatMapIterable(results -> results)
                .onErrorComplete(SessionExpiredException.class)
                .onErrorResume(failure -> this.<R>failed(claim, failure)
                        .takeUntilOther(leaseExpiry)
                        .concatWith(Mono.error(failure)));
    }

    /**
     * Records a failed attempt, and completes once the element has been moved out of the ready queue. If the session
     * expires first, the element stays in the ready queue and the attempt is not counted.
     */
    private <R> Flux<R> failed(Claim claim, Throwable why) {
        return claim.failed(why, attempts)
                .doOnSuccess(moved -> claimed.remove(claim.name()))
                .onErrorComplete(SessionExpiredException.class)
                .thenMany(Flux.empty());
    }

    private Mono<Claim> next() {
        return RetryPolicy.acrossSessions(
                client,
                this,
                (session, id) -> Mono.defer(() -> tryClaimFirst(session, id))
                        .onErrorResume(
                                NoNodeException.class,
                                deleted -> preparing.apply(session).then(Mono.error(deleted)))
                        .repeatWhenEmpty(again -> again));
    }

    /** Claims the first available element. If there is none, waits for a change and completes empty. */
    private Mono<Claim> tryClaimFirst(FluxkeeperClient session, SessionId id) {
        Zxid seen = client.lastSeen();
        return names(layout.delayed())
                .filter(QueueLayout::isDelayedName)
                .next()
                .defaultIfEmpty("")
                .flatMap(later -> {
                    long wait =
                            later.isEmpty() ? Long.MAX_VALUE : QueueLayout.dueMillis(later) - QueueLayout.nowMillis();
                    if (wait <= 0) {
                        return makeReady(session, later).then(Mono.defer(() -> tryClaimFirst(session, id)));
                    }
                    return names(layout.claims())
                            .collect(HashSet<String>::new, HashSet::add)
                            .flatMapMany(taken -> names(layout.ready()).filter(name -> !taken.contains(name)))
                            .concatMap(name -> claim(session, id, name), 1)
                            .next()
                            .switchIfEmpty(change(seen, wait).then(Mono.empty()));
                });
    }

    private Flux<String> names(ZnodePath directory) {
        return client.raw().childNames(ChildrenSpec.of(directory.value()));
    }

    private Mono<Void> change(Zxid since, long waitMillis) {
        Mono<?> changed = client.watch(WatchSpec.subtree(layout.path().value()).after(since))
                .next();
        return waitMillis == Long.MAX_VALUE
                ? changed.then()
                : Mono.firstWithSignal(
                        changed.then(),
                        Mono.delay(Duration.ofMillis(waitMillis)).then());
    }

    /**
     * Atomically moves an element whose delay has expired to the ready queue. Does nothing if another consumer was
     * faster.
     */
    private Mono<Void> makeReady(FluxkeeperClient session, String name) {
        String delayedPath = layout.delayed().child(name).value();
        String before = QueueLayout.readyNameForRetry(name);
        Mono<CreateSpec> ready = before == null
                ? ElementNumbers.next(session, layout.readyPath(QueueLayout.priority(name)))
                : Mono.just(CreateSpec.of(layout.ready().child(before).value()));
        return ready.zipWith(client.at(delayedPath).get(), (spec, element) -> spec.data(element.data()))
                .flatMap(spec ->
                        session.multi().delete(delayedPath, -1).create(spec).run())
                .then()
                .onErrorComplete(NoNodeException.class);
    }

    /** Tries to claim the element; empty if it is already claimed or no longer exists. */
    private Mono<Claim> claim(FluxkeeperClient session, SessionId id, String name) {
        WorkScope scope = new WorkScope("the element " + layout.ready().child(name), LeaseTimer.of(session, id, null));
        if (claimed.putIfAbsent(name, new Owner(session, scope)) != null) {
            return Mono.empty();
        }
        return session.raw()
                .create(layout.claims().child(name).value(), null, CreateMode.EPHEMERAL)
                .flatMap(created -> client.raw().get(layout.ready().child(name).value()))
                .map(read ->
                        new Claim(layout, name, session, id, scope, read.stat().czxid(), read.data()))
                .onErrorResume(NodeExistsException.class, others -> {
                    claimed.remove(name);
                    return Mono.empty();
                })
                .onErrorResume(NoNodeException.class, done -> {
                    releaseClaim(name);
                    return Mono.empty();
                })
                .doOnError(failure -> releaseClaim(name));
    }

    /** Releases the claim on each element as soon as the work on that element has stopped. */
    void releaseAllClaims() {
        List.copyOf(claimed.keySet()).forEach(this::releaseClaim);
    }

    /**
     * Deletes the claim znode after this client's earlier writes. If the delete fails, the ephemeral claim disappears
     * when its session ends. The delete must not be retried in a later session, because another consumer may have
     * claimed the element by then.
     */
    private void releaseClaim(String name) {
        Owner owner = claimed.remove(name);
        if (owner != null) {
            owner.scope()
                    .stopped()
                    .then(owner.session()
                            .raw()
                            .delete(layout.claims().child(name).value()))
                    .then()
                    .onErrorComplete(NoNodeException.class)
                    .retryWhen(RetryPolicy.of("releasing the claim on queue element " + name))
                    .subscribe(null, ignored -> {});
        }
    }

    @Override
    public String toString() {
        return "a consumer of " + layout.path();
    }
}
