package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Finds the elements that crash their consumers, without blaming those that merely ran beside them.
 *
 * <p>The service counts every claim, including those that were given back. When an element is delivered again, its consumer
 * therefore counts the start in a znode, and deletes that znode when the attempt ends or is cancelled. A count survives only
 * if the consumer died first. The last starts of such an element run alone. Thread-safe.
 */
final class CrashGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CrashGuard.class);

    /** Even an element with a single attempt is delivered again if its consumer dies. */
    private static final int STARTS_MIN = 3;

    /** The number of unfinished starts after which an element runs alone, however many starts it has left. */
    private static final int SHARED_STARTS_MAX = 4;

    /** The delay per unfinished start, which lets the less suspect elements go first. */
    private static final Duration SUSPECT_DELAY = Duration.ofMillis(100);

    /** How long a suspect element waits for the work that is already running. */
    private static final Duration QUIET_WAIT_MAX = Duration.ofSeconds(10);

    /** How long a suspect element keeps others from starting. */
    private static final Duration ALONE_MAX = Duration.ofMinutes(1);

    private static final Json<Integer> COUNT = Json.of(Integer.class);

    private final FluxkeeperClient client;
    private final Suspects suspects;
    private final QueueLayout queue;
    private final int startsMax;

    // Guarded by this object's monitor, and bounded by the consumer's concurrency.
    private final Set<Claim> started = new LinkedHashSet<>();

    /** The turns of the suspect elements, in order. Each completes when it is over. */
    private final Set<Mono<Void>> turns = new LinkedHashSet<>();

    CrashGuard(FluxkeeperClient client, ConsumerSpec spec, RetryRules rules) {
        this.client = client;
        this.suspects = Suspects.of(client);
        this.queue = spec.queue();
        this.startsMax = spec.untilEmpty()
                ? RetryRules.STARTS_MAX
                : Math.max(STARTS_MIN, Math.min(rules.attempts(), RetryRules.STARTS_MAX));
    }

    /** Completes empty when the work may start. Emits the number of unfinished starts if the element must be set aside instead. */
    Mono<Integer> admit(Claim claim) {
        if (claim.starts() <= 1) {
            return awaitSuspects(claim).then(Mono.empty());
        }
        ZnodeHandle count =
                claim.session().at(queue.starts().child(claim.name()).value());
        Mono<Integer> admitted = count.get()
                .mapNotNull(read -> COUNT.read(read.data()))
                .onErrorComplete(NoNodeException.class)
                .defaultIfEmpty(1)
                .flatMap(unfinished -> admit(claim, count, unfinished))
                .onErrorResume(failure -> !(failure instanceof Claim.Lost), failure -> admitUncounted(claim, failure));
        return Mono.firstWithSignal(admitted, claim.lost());
    }

    private Mono<Integer> admit(Claim claim, ZnodeHandle count, int unfinished) {
        Runnable resetAtEnd = () -> claim.beforeEnd(reset(claim, count.path()));
        if (unfinished >= startsMax) {
            resetAtEnd.run();
            return Mono.just(unfinished);
        }
        Mono<Integer> counted =
                write(claim, count.path(), unfinished + 1).doFirst(resetAtEnd).then(Mono.empty());
        if (unfinished < Math.min(startsMax - 1, SHARED_STARTS_MAX)) {
            return awaitSuspects(claim).then(counted);
        }
        Mono<Void> refund = claim.fence()
                .run(multi -> multi.set(count.path().value(), COUNT.write(unfinished)))
                .onErrorComplete()
                .then();
        return Mono.delay(SUSPECT_DELAY.multipliedBy(unfinished))
                .then(Mono.defer(() -> awaitTurn(claim)))
                .then(counted.doOnSuccess(none -> suspects.started(claim, refund)));
    }

    /** A consumer that outlives its session has not crashed. But if that keeps happening, the element may be stalling the process. */
    private Mono<Void> reset(Claim claim, ZnodePath count) {
        boolean acrossSessions = claim.starts() <= RetryRules.STARTS_MAX;
        String what = "resetting " + count;
        Function<FluxkeeperClient, Mono<Void>> delete = session -> session.at(count.value())
                .delete()
                .onErrorComplete(RefusedException.class)
                .then();
        return (acrossSessions
                        ? RetryPolicy.acrossSessions(client, what, (session, id) -> delete.apply(session))
                        : delete.apply(claim.session()).retryWhen(RetryPolicy.of(what)))
                .onErrorComplete();
    }

    /** Replaces the znode, so that a consumer that would not be allowed to reset the count cannot raise it. */
    private Mono<?> write(Claim claim, ZnodePath path, int starts) {
        Mono<Void> write = claim.fence()
                .run(multi -> (starts > 2 ? multi : multi.create(path.value(), null, CreateMode.PERSISTENT))
                        .delete(path.value(), Operation.ANY_VERSION)
                        .create(path.value(), COUNT.write(starts), CreateMode.PERSISTENT))
                .then();
        return write.onErrorResume(
                NoNodeException.class,
                missing -> Directories.ensure(claim.session(), queue.starts()).then(write));
    }

    /** A quota or an ACL may prevent the count. Only the service's count is left then, which needs a generous limit. */
    private Mono<Integer> admitUncounted(Claim claim, Throwable failure) {
        if (failure instanceof LeaseLostException || OwnZnodes.isSessionOver(failure)) {
            return Mono.error(new Claim.Lost());
        }
        LOG.info("the start of {} cannot be counted: {}", claim.path(), failure.toString());
        return claim.starts() > RetryRules.STARTS_MAX ? Mono.just(claim.starts() - 1) : Mono.empty();
    }

    /** The fast path of {@link #admit(Claim)}: returns true if the work may start now. */
    synchronized boolean tryAdmit(Claim claim) {
        return claim.starts() <= 1 && turns.isEmpty() && started.add(claim);
    }

    private synchronized Mono<Void> awaitSuspects(Claim claim) {
        if (turns.isEmpty()) {
            started.add(claim);
            return Mono.empty();
        }
        return Mono.firstWithSignal(Mono.when(List.copyOf(turns)), Mono.defer(claim::lost))
                .then(Mono.defer(() -> awaitSuspects(claim)));
    }

    private Mono<Void> awaitTurn(Claim claim) {
        Sinks.Empty<Void> begun = Sinks.empty();
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> turn = over.asMono();
        Mono<Void> quiet;
        synchronized (this) {
            Mono<Void> running = Mono.when(started.stream().map(Claim::ended).toList());
            quiet = suspects.enqueue(turn).and(running.timeout(QUIET_WAIT_MAX, Mono.empty()));
            turns.add(turn);
        }
        Mono.firstWithSignal(claim.ended(), begun.asMono().then(Mono.delay(ALONE_MAX)))
                .subscribe(null, null, () -> {
                    synchronized (this) {
                        turns.remove(turn);
                    }
                    over.tryEmitEmpty();
                });
        return quiet.doOnSuccess(alone -> begun.tryEmitEmpty());
    }

    synchronized void ended(Claim claim) {
        started.remove(claim);
    }
}
