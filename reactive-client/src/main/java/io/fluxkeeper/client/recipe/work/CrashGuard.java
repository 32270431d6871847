package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.work.UnfinishedStarts.Evidence;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Finds the elements that crash their consumers, without blaming those that merely ran beside them.
 *
 * <p>The service counts every claim, including those that were given back. When an element is delivered again, its consumer
 * therefore counts the start in a znode, and deletes that znode when the attempt ends or is cancelled. A count survives only
 * if the consumer died first. The last starts of such an element are meant to run alone, and it is set aside after one
 * that did. Thread-safe.
 */
final class CrashGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CrashGuard.class);

    /** Even an element with a single attempt is delivered again if its consumer dies. */
    private static final int STARTS_MIN = 3;

    /** The number of unfinished starts after which an element runs alone, however many starts it has left. */
    private static final int SHARED_STARTS_MAX = 4;

    /** The delay per unfinished start, which lets the less suspect elements go first. */
    private static final Duration SUSPECT_DELAY = Duration.ofMillis(100);

    /** How long a suspect element first waits for the work that is already running. */
    private static final Duration FIRST_QUIET_WAIT = Duration.ofSeconds(10);

    /** How long a suspect element first keeps others from starting. */
    private static final Duration FIRST_TURN = Duration.ofMinutes(1);

    private final FluxkeeperClient client;
    private final Suspects suspects;
    private final QueueLayout queue;
    private final int startsMax;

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
        if (!claim.isRedelivered()) {
            return Mono.firstWithSignal(suspects.awaitStart(claim), claim.lost())
                    .then(Mono.empty());
        }
        ZnodeHandle count =
                claim.session().at(queue.starts().child(claim.name()).value());
        Mono<Integer> admitted = count.get()
                .map(read -> UnfinishedStarts.decode(read.data()))
                .onErrorComplete(NoNodeException.class)
                .defaultIfEmpty(UnfinishedStarts.FIRST)
                .flatMap(unfinished -> admit(claim, count.path(), unfinished))
                .onErrorResume(failure -> !(failure instanceof Claim.Lost), failure -> admitUncounted(claim, failure));
        return Mono.firstWithSignal(admitted, claim.lost());
    }

    private Mono<Integer> admit(Claim claim, ZnodePath count, UnfinishedStarts before) {
        if (before.count() >= (before.last() == Evidence.CONCLUSIVE ? startsMax : RetryRules.STARTS_MAX)) {
            claim.beforeEnd(reset(claim, count));
            return Mono.just(before.count());
        }
        Mono<UnfinishedStarts> start = before.count() < Math.min(startsMax - 1, SHARED_STARTS_MAX)
                ? suspects.awaitStart(claim).thenReturn(before.plusShared())
                : awaitTurn(claim, count, before);
        // A shutdown hook cancels a job that calls System.exit just as it cancels the healthy ones.
        Mono<Void> atEnd = Mono.defer(
                () -> claim.isExiting() ? amend(claim, count, before.plus(Evidence.CONCLUSIVE)) : reset(claim, count));
        return start.flatMap(now -> write(claim, count, now).doFirst(() -> claim.beforeEnd(atEnd)))
                .then(Mono.empty());
    }

    private Mono<UnfinishedStarts> awaitTurn(Claim claim, ZnodePath count, UnfinishedStarts before) {
        Duration length = before.extend(FIRST_TURN);
        LOG.info(
                "{} was running during {} crashes, so it will run alone for up to {} s",
                claim.path(),
                before.count(),
                length.toSeconds());
        // A job that has survived its turn goes last, or the others would never be alone.
        int rank = before.last() == Evidence.SURVIVED ? RetryRules.STARTS_MAX : before.count();
        return Mono.delay(SUSPECT_DELAY.multipliedBy(rank))
                .flatMap(due -> suspects.awaitTurn(
                        claim,
                        before.extend(FIRST_QUIET_WAIT),
                        length,
                        amend(claim, count, before.plus(Evidence.SURVIVED))))
                .map(alone -> before.plus(alone ? Evidence.CONCLUSIVE : Evidence.SHARED));
    }

    private static Mono<Void> amend(Claim claim, ZnodePath count, UnfinishedStarts starts) {
        return claim.fence()
                .run(multi -> multi.set(count.value(), starts.encode()))
                .onErrorComplete()
                .then();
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
    private Mono<?> write(Claim claim, ZnodePath path, UnfinishedStarts starts) {
        Mono<Void> write = claim.fence()
                .run(multi -> (starts.count() > 2 ? multi : multi.create(path.value(), null, CreateMode.PERSISTENT))
                        .delete(path.value(), Operation.ANY_VERSION)
                        .create(path.value(), starts.encode(), CreateMode.PERSISTENT))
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
    boolean tryAdmit(Claim claim) {
        return !claim.isRedelivered() && suspects.tryStart(claim);
    }
}
