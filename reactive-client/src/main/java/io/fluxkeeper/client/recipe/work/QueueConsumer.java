package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.RecipeOperation;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Works on the elements of a queue for one subscriber. Each free slot is one unit of demand. Thread-safe. */
public final class QueueConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);

    /** How long a due retry is reserved for consumers that have not failed the element. */
    private static final Duration AVOIDANCE = Duration.ofSeconds(1);

    /** The same after a failure in a consumer that appears to be broken. */
    private static final Duration BROKEN_AVOIDANCE = Duration.ofSeconds(10);

    /** The same if only the last attempt is left. */
    private static final Duration LAST_AVOIDANCE = Duration.ofMinutes(10);

    /** A consumer appears to be broken after this many failures in a row. */
    private static final int BROKEN_FAILURES = 3;

    /** How long a free slot stays unused so that the stream can fail. It is used again if other work takes longer. */
    private static final Duration DRAIN_WAIT = Duration.ofSeconds(2);

    private final FluxkeeperClient client;
    private final ConsumerSpec spec;
    private final RetryRules rules;
    private final Sinks.Empty<Void> stopping = Sinks.empty();
    private final AtomicInteger failuresInARow = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** The number of results that the subscriber has not received, of elements whose removal has been submitted. */
    private final AtomicInteger undelivered = new AtomicInteger();

    // Guarded by this object's monitor.
    private final Set<Claim> running = new LinkedHashSet<>();
    private final Set<Claim> slow = new HashSet<>();

    public QueueConsumer(FluxkeeperClient client, ConsumerSpec spec, RetryRules rules) {
        this.client = client;
        this.spec = spec;
        this.rules = rules;
    }

    /** Passes each claim to the handler, and releases the claim if the handler has not ended it. Subscribe once. */
    public <R> Flux<R> run(Function<Claim, Publisher<R>> handler) {
        return ClaimSource.claims(client, spec)
                .takeUntilOther(stopping.asMono())
                .flatMap(
                        claim -> Flux.using(
                                        () -> begin(claim),
                                        begun -> begun ? handler.apply(claim) : Flux.<R>empty(),
                                        begun -> end(claim))
                                .onErrorComplete(Claim.Lost.class)
                                .concatWith(Mono.defer(this::beforeNext).then(Mono.empty())),
                        Math.min(spec.concurrency(), RecipeOperation.CLAIMS_MAX))
                .concatWith(Mono.fromSupplier(failure::get).flatMap(Mono::error));
    }

    private synchronized boolean begin(Claim claim) {
        return claim.begin() && running.add(claim);
    }

    private void end(Claim claim) {
        synchronized (this) {
            slow.remove(claim);
            if (!running.remove(claim)) {
                return;
            }
        }
        claim.release();
    }

    /**
     * Makes one attempt, and emits the work's results once the element has been removed.
     *
     * @param failed receives the failure of the work or of its commit writes
     */
    public <R> Flux<R> attempt(
            Claim claim,
            Function<byte @Nullable [], ? extends Publisher<? extends R>> work,
            Consumer<Throwable> failed) {
        if (spec.untilEmpty() && claim.starts() > RetryRules.STARTS_MAX) {
            return claim.setAside("the task was started " + RetryRules.STARTS_MAX + " times but never finished")
                    .thenMany(Flux.empty());
        }
        return claim.data()
                .flatMapMany(data -> claim.<R>run(() -> work.apply(data.orElse(null)), rules.timeLimit()))
                .collectList()
                .flatMap(results -> claim.done()
                        .doFirst(() -> undelivered.addAndGet(results.size()))
                        .doOnError(notRemoved -> undelivered.addAndGet(-results.size()))
                        .thenReturn(results))
                .doOnNext(results -> failuresInARow.set(0))
                .onErrorResume(why -> !(why instanceof Claim.Lost), why -> {
                    failed.accept(why);
                    return countFailure(claim, why).then(Mono.empty());
                })
                .flatMapIterable(results -> results);
    }

    /** Logs a warning if the subscriber cancels before it has received the results of all removed elements. */
    public <R> Flux<R> reportDropped(Flux<R> results) {
        return results.doOnNext(result -> undelivered.decrementAndGet()).doOnCancel(() -> {
            int dropped = undelivered.get();
            if (dropped > 0) {
                LOG.warn(
                        "the consumer of {} was cancelled before it received {} results of finished elements, which are"
                                + " not delivered again; process elements in the work, not in the subscriber",
                        spec.queue().path(),
                        dropped);
            }
        });
    }

    private Mono<Void> countFailure(Claim claim, Throwable why) {
        int failures = claim.failures() + 1;
        boolean broken =
                failuresInARow.updateAndGet(before -> Math.min(BROKEN_FAILURES, before + 1)) == BROKEN_FAILURES;
        LOG.warn("attempt {} of {} at {} failed: {}", failures, rules.attempts(), claim.path(), why.toString());
        return failures >= rules.attempts()
                ? claim.setAside(why.toString())
                : claim.retry(
                        rules.delayMillis(failures),
                        !broken ? AVOIDANCE : failures == rules.attempts() - 1 ? LAST_AVOIDANCE : BROKEN_AVOIDANCE);
    }

    /** Fails the stream as soon as that cancels no work. */
    public void failWhenIdle(Throwable why) {
        failure.compareAndSet(null, why);
    }

    /** Completes when a slot may take its next element. */
    private Mono<Void> beforeNext() {
        if (failure.get() == null) {
            return Mono.empty();
        }
        synchronized (this) {
            if (!running.isEmpty()) {
                return slow.isEmpty()
                        ? stopping.asMono().timeout(DRAIN_WAIT, Mono.fromRunnable(this::markSlow))
                        : Mono.empty();
            }
        }
        stop();
        return Mono.empty();
    }

    private synchronized void markSlow() {
        slow.addAll(running);
    }

    /** Takes no more elements. The stream ends when the running work has. */
    public void stop() {
        stopping.tryEmitEmpty();
    }

    /** Cancels the running work, and gives its elements back. */
    public void cancelWork() {
        List<Claim> cancelled;
        synchronized (this) {
            cancelled = List.copyOf(running);
        }
        cancelled.forEach(Claim::revoke);
    }
}
