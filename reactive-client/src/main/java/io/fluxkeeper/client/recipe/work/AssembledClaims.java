package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/** Claims elements with ordinary reads, writes and watches; see {@link Fallback}. */
final class AssembledClaims extends ClaimSource {
    /** How many further elements a round tries when other consumers are faster. */
    private static final int SPARE_CANDIDATES = 100;

    /** How often a consumer looks again at elements that it leaves to others. */
    private static final long AVOIDED_POLL_MILLIS = 1_000;

    private final QueueLayout queue = spec.queue();
    private final String name = Long.toHexString(RandomSource.current().nextLong());
    private final AtomicInteger demand = new AtomicInteger();
    private final AtomicLong grants = new AtomicLong();
    private final Sinks.Empty<Void> stopped = Sinks.empty();
    private volatile Sinks.Empty<Void> demanded = Sinks.empty();
    private volatile boolean running = true;

    private final Mono<Void> upgraded;

    /** @param upgraded completes when the consumer should register again. Its running work keeps its claims */
    AssembledClaims(ConsumerSpec spec, LeaseTimer lease, FluxSink<Claim> sink, Mono<Void> upgraded) {
        super(spec, lease, sink);
        this.upgraded = upgraded;
    }

    /** Only the waits are ever cancelled, so the outcome of each write is seen. */
    @Override
    void start(Context context) {
        upgraded.thenReturn(new Claim.Lost()).takeUntilOther(stopped.asMono()).subscribe(sink::error);
        ZnodePath registration = queue.consumers().child(name);
        Mono<?> prepared =
                spec.untilEmpty() ? session.raw().get(queue.ready().value()) : AssembledQueue.prepare(session, queue);
        // The registration only informs other consumers, so this one works without it.
        Mono<?> registered = session.raw()
                .create(queue.consumers().value(), null)
                .onErrorComplete(RefusedException.class)
                .then(session.raw().create(registration.value(), OwnerData.newFor(spec.name()), CreateMode.EPHEMERAL))
                .onErrorComplete(RefusedException.class);
        prepared.then(registered)
                .thenMany(Mono.defer(this::round).repeat(() -> running))
                .doOnTerminate(() -> OwnZnodes.inBackground(OwnZnodes.remove(
                        session.raw().delete(registration.value()).onErrorComplete(RefusedException.class))))
                .subscribe(
                        null,
                        failure -> {
                            if (!sink.isCancelled()) {
                                sink.error(failure);
                            }
                        },
                        sink::complete,
                        context);
    }

    @Override
    void request(int claims) {
        demand.addAndGet(claims);
        demanded.tryEmitEmpty();
    }

    @Override
    void stop(List<Claim> unused, List<Claim> inUse) {
        running = false;
        stopped.tryEmitEmpty();
        unused.forEach(Claim::release);
    }

    private Mono<Void> round() {
        demanded = Sinks.empty();
        if (demand.get() == 0 || !running) {
            return await(demanded.asMono());
        }
        Zxid seen = session.lastSeen();
        return names(queue.delayed())
                .filter(ElementName::isDelayed)
                .next()
                .singleOptional()
                .flatMap(delayed -> {
                    long wait = delayed.map(first -> ElementName.dueMillis(first) - AssembledQueue.nowMillis())
                            .orElse(Long.MAX_VALUE);
                    return wait <= 0
                            ? AssembledQueue.makeReady(session, queue, delayed.get())
                            : claimOrWait(seen, wait);
                });
    }

    private Mono<Void> claimOrWait(Zxid seen, long waitMillis) {
        int wanted = demand.get();
        AtomicBoolean avoids = new AtomicBoolean();
        return names(queue.claims())
                .collect(Collectors.toSet())
                .flatMap(taken -> eligible(names(queue.ready()).filter(element -> !taken.contains(element)), avoids)
                        .take((long) wanted + SPARE_CANDIDATES)
                        .collect(Collectors.toCollection(ConcurrentLinkedQueue<String>::new)))
                .flatMap(candidates -> candidates.isEmpty()
                        ? idle(seen, avoids.get() ? Math.min(waitMillis, AVOIDED_POLL_MILLIS) : waitMillis)
                        : Flux.range(0, Math.min(wanted, candidates.size()))
                                .flatMap(slot -> claimOneOf(candidates).materialize())
                                .filter(Signal::isOnError)
                                .takeLast(1)
                                .dematerialize()
                                .then());
    }

    /** @param failedHere set if this consumer has failed one of the elements */
    private Flux<String> eligible(Flux<String> unclaimed, AtomicBoolean failedHere) {
        Mono<List<String>> consumers = names(queue.consumers())
                .onErrorComplete(RefusedException.class)
                .take(Avoidance.CONSUMERS_MAX + 1)
                .collectList()
                .doOnNext(read -> failedHere.set(true))
                .cache();
        return unclaimed.concatMap(element -> {
            Avoidance avoidance = Avoidance.in(element);
            return avoidance.consumers().contains(name)
                    ? consumers
                            .filter(registered -> !avoidance.excludes(name, registered, AssembledQueue.nowMillis()))
                            .map(registered -> element)
                    : Mono.just(element);
        });
    }

    private Mono<Void> idle(Zxid seen, long waitMillis) {
        Mono<Void> changed = session.watch(
                        WatchSpec.subtree(queue.path().value()).after(seen))
                .next()
                .then();
        Mono<Void> wait = await(
                waitMillis == Long.MAX_VALUE ? changed : changed.timeout(Duration.ofMillis(waitMillis), Mono.empty()));
        return !spec.untilEmpty()
                ? wait
                : WorkQueue.isEmpty(session, queue)
                        .flatMap(empty -> empty ? Mono.fromRunnable(() -> running = false) : wait);
    }

    private Mono<Void> await(Mono<Void> event) {
        return Mono.firstWithSignal(stopped.asMono(), lease.failWhenSessionOver(), event);
    }

    private Mono<Void> claimOneOf(Queue<String> candidates) {
        String element = running ? candidates.poll() : null;
        if (element == null) {
            return Mono.empty();
        }
        return new AssembledClaim(session, queue, element, name, grants.incrementAndGet())
                .make(this)
                .doOnNext(claim -> {
                    demand.decrementAndGet();
                    if (!emit(claim)) {
                        claim.release();
                    }
                })
                .hasElement()
                .flatMap(claimed -> claimed ? Mono.empty() : claimOneOf(candidates));
    }

    private Flux<String> names(ZnodePath directory) {
        return session.raw().childNames(ChildrenSpec.of(directory.value()));
    }
}
