package io.fluxkeeper.client.recipe.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the elements that crash their consumers, without blaming those that merely ran beside them.
 *
 * <p>The service counts every claim, including those that were given back. When an element is delivered again, its consumer
 * therefore counts the start in a znode, and deletes that znode when the attempt ends or is cancelled. A count survives only
 * if the consumer died first. The element's last {@link #SUSPECT_STARTS} starts run apart from the other jobs that have such a count, so
 * that a job which keeps crashing takes no other with it. Thread-safe.
 */
final class CrashGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CrashGuard.class);

    /** Even an element with a single attempt gets this many ordinary starts. */
    private static final int STARTS_MIN = 3;

    /** A new job that crashes has no count during its first two starts, so it can end two of these. */
    private static final int SUSPECT_STARTS = 3;

    /** An element's first start is not recorded, so that healthy elements cost no write. */
    private static final int UNRECORDED_STARTS = 1;

    /** The stored form of a count has two more fields, which are ignored. */
    private static final String COUNT_SUFFIX = " 0 SHARED";

    private static final Pattern COUNT = Pattern.compile("(\\d{1,2}) .*");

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
                : Math.min(Math.max(STARTS_MIN, rules.attempts()), RetryRules.STARTS_MAX - SUSPECT_STARTS)
                        + SUSPECT_STARTS;
    }

    /**
     * Completes empty when the work on a redelivered element may start. Emits the number of unfinished starts if the element must be
     * set aside instead.
     */
    Mono<Integer> admit(Claim claim) {
        ZnodeHandle count =
                claim.session().at(queue.starts().child(claim.name()).value());
        Mono<Integer> admitted = count.get()
                .map(read -> decode(read.data()))
                .onErrorComplete(NoNodeException.class)
                .defaultIfEmpty(UNRECORDED_STARTS)
                .flatMap(unfinished -> admit(claim, count.path(), unfinished))
                .onErrorResume(failure -> !(failure instanceof Claim.Lost), failure -> admitUncounted(claim, failure));
        return Mono.firstWithSignal(admitted, claim.lost());
    }

    private Mono<Integer> admit(Claim claim, ZnodePath count, int unfinished) {
        if (unfinished >= startsMax) {
            claim.beforeEnd(reset(claim, count));
            return Mono.just(unfinished);
        }
        boolean suspect = unfinished >= startsMax - SUSPECT_STARTS;
        if (suspect) {
            LOG.warn(
                    "{} was started {} times but never finished, so it will run apart from other such jobs",
                    claim.path(),
                    unfinished);
        }
        // A shutdown hook cancels a job that calls System.exit just as it cancels the healthy ones.
        Mono<Void> atEnd = Mono.defer(() -> claim.isExiting() ? Mono.empty() : reset(claim, count));
        // Without a count, the element may just have been given back, so it neither waits nor makes a suspect wait.
        Mono<Void> turn = unfinished > UNRECORDED_STARTS ? suspects.awaitStart(claim, suspect) : Mono.empty();
        return turn.then(write(claim, count, unfinished + 1).doFirst(() -> claim.beforeEnd(atEnd)))
                .then(Mono.empty());
    }

    /** Keeps the jobs that are nested in the work from waiting for it. */
    <T> Flux<T> shareTurn(Claim claim, Flux<T> work) {
        return claim.isRedelivered() ? suspects.shareTurn(claim, work) : work;
    }

    /** Lets suspects start beside a claim whose work has ended. */
    void workEnded(Claim claim) {
        suspects.end(claim);
    }

    private static int decode(byte @Nullable [] data) {
        Matcher count = COUNT.matcher(data == null ? "" : new String(data, UTF_8));
        return count.matches() ? Integer.parseInt(count.group(1)) : UNRECORDED_STARTS;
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
                        : delete.apply(claim.session()).retryWhen(Retries.of(what)))
                .onErrorComplete();
    }

    /** Replaces the znode, so that a consumer that would not be allowed to reset the count cannot raise it. */
    private Mono<?> write(Claim claim, ZnodePath path, int starts) {
        Mono<Void> write = claim.fence()
                .run(multi -> (starts > UNRECORDED_STARTS + 1
                                ? multi
                                : multi.create(path.value(), null, CreateMode.PERSISTENT))
                        .delete(path.value(), Operation.ANY_VERSION)
                        .create(path.value(), (starts + COUNT_SUFFIX).getBytes(UTF_8), CreateMode.PERSISTENT))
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
}
