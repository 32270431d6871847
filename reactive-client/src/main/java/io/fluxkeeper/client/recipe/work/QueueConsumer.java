package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RecipeMeters;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.Shutdown;
import java.time.Duration;
import java.util.Collections;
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
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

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

    /** After this many failures in a row, a consumer could use up the last attempts of a whole backlog. */
    private static final int HOPELESS_FAILURES = 100;

    /** How long such a consumer leaves a last attempt to others. */
    private static final Duration HOPELESS_AVOIDANCE = Duration.ofDays(1);

    /** How long a free slot stays unused so that the stream can fail. It is used again if other work takes longer. */
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(10);

    /** How long work without a time limit can keep the stream from failing. */
    private static final Duration FAILURE_DELAY_MAX = Duration.ofMinutes(5);

    /** How long the client's close waits for running work by default, unless the session timeout is short. Callers often allow 5 s. */
    private static final Duration CLOSE_GRACE = Duration.ofSeconds(3);

    private final FluxkeeperClient client;
    private final ConsumerSpec spec;
    private final RetryRules rules;
    private final CrashGuard crashes;
    private final JobFailures failures;
    private final FailingJobs failing;
    private final BackPressure backPressure = new BackPressure();
    private final Slots slots;
    private final Shutdown shutdown;
    private final Disposable.Composite resources = Disposables.composite();
    private final Sinks.Empty<Void> stopping = Sinks.empty();
    private final AtomicInteger failuresInARow = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** The number of results that the subscriber has not received, of elements whose removal has been submitted. */
    private final AtomicInteger undelivered = new AtomicInteger();

    /** The claims that have begun and not ended. Guarded by this object's monitor. */
    private final Set<Claim> running = new LinkedHashSet<>();

    /** Completes when a free slot may take its next element. */
    private volatile Mono<Void> pause = Mono.empty();

    private volatile boolean stopped;
    private volatile boolean closing;
    private volatile boolean startedAfterClose;

    /** @param failing outlives this consumer, so that resubscribing after a failure does not reset it */
    public QueueConsumer(FluxkeeperClient client, ConsumerSpec spec, RetryRules rules, FailingJobs failing) {
        this.failing = failing;
        this.client = client;
        this.spec = spec;
        this.rules = rules;
        this.slots = new Slots(spec.concurrency());
        this.shutdown = ClientInternals.shutdown(client);
        this.crashes = new CrashGuard(client, spec, rules);
        this.failures = new JobFailures(client, spec.recipe(), rules);
    }

    /** Passes each claim to the handler, and releases the claim if the handler has not ended it. Subscribe once. */
    public <R> Flux<R> run(Function<Claim, Publisher<R>> handler) {
        return slots.limit(claims())
                .flatMap(
                        claim -> handle(claim, handler)
                                .concatWith(Mono.defer(() -> pause).then(Mono.empty())),
                        slots.claimsMax())
                .concatWith(Mono.fromSupplier(failure::get).flatMap(Mono::error))
                .concatWith(Mono.defer(this::failIfClosing))
                .doFirst(this::open)
                .doFinally(end -> whenRunning(Claim::ended).subscribe(null, null, resources::dispose))
                .as(FatalErrors::isolate);
    }

    private void open() {
        resources.add(shutdown.onDrain(closeGrace(), spec.untilEmpty(), Mono.defer(() -> {
            closing = true;
            stop();
            return whenRunning(Claim::endedOrExpired).timeout(closeGrace(), Mono.fromRunnable(this::cancelWork));
        })));
        startedAfterClose = closing;
        resources.add(shutdown.onStop(Mono.fromRunnable(this::cancelWork).then(whenRunning(Claim::endedOrExpired))));
        resources.add(RecipeMeters.of(client)
                .sampleQueue(spec.recipe(), Mono.defer(() -> QueueBacklog.of(client, spec.queue()))));
    }

    private <R> Mono<R> failIfClosing() {
        Mono<Long> delay = startedAfterClose ? Mono.delay(Shutdown.RETRY_DELAY) : Mono.empty();
        if (!closing) {
            return Mono.empty();
        }
        return shutdown.isClosing()
                ? client.sessionEvents().then(delay).then(Mono.error(ClientClosedException::new))
                : delay.then(Mono.error(Shutdown::stopped));
    }

    private Duration closeGrace() {
        return spec.grace().isZero()
                ? Collections.min(List.of(CLOSE_GRACE, client.sessionTimeout().dividedBy(2)))
                : spec.grace();
    }

    private Flux<Claim> claims() {
        Flux<Claim> claims = Flux.defer(() -> stopped ? Flux.empty() : ClaimSource.claims(client, spec));
        return claims.takeUntilOther(stopping.asMono());
    }

    private <R> Flux<R> handle(Claim claim, Function<Claim, Publisher<R>> handler) {
        return Flux.using(
                        () -> begin(claim),
                        begun -> begun && !stopped ? handler.apply(claim) : Flux.<R>empty(),
                        begun -> {
                            if (begun) {
                                claim.release();
                            } else {
                                claim.end();
                            }
                        })
                .onErrorComplete(Claim.Lost.class);
    }

    private synchronized boolean begin(Claim claim) {
        claim.ended().subscribe(null, null, () -> ended(claim));
        return claim.begin() && running.add(claim);
    }

    private synchronized void ended(Claim claim) {
        running.remove(claim);
    }

    private synchronized List<Claim> running() {
        return List.copyOf(running);
    }

    /** Completes when the event has happened for each claim that is running now. */
    private Mono<Void> whenRunning(Function<Claim, Mono<Void>> event) {
        return Mono.defer(() -> Mono.when(running().stream().map(event).toList()));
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
        if (!claim.isRedelivered()) {
            return execute(claim, work, failed);
        }
        return crashes.admit(claim)
                .flatMap(starts -> claim.setAside(
                                failures.reportCrashes(claim.path(), spec.untilEmpty() ? "task" : "element", starts))
                        .thenReturn(false))
                .defaultIfEmpty(true)
                .flatMapMany(admitted -> admitted && !stopped ? this.<R>execute(claim, work, failed) : Flux.empty());
    }

    private <R> Flux<R> execute(
            Claim claim,
            Function<byte @Nullable [], ? extends Publisher<? extends R>> work,
            Consumer<Throwable> failed) {
        Flux<R> once = Flux.defer(() ->
                claim.data().flatMapMany(data -> claim.<R>run(() -> work.apply(data.orElse(null)), rules.timeLimit())));
        return slots.whileWorking(crashes.shareTurn(claim, once), interruption(claim))
                .collectList()
                .retryWhen(Retry.from(
                        errors -> errors.concatMap(error -> beforeRestart(claim, error.failure(), error.totalRetries())
                                .thenReturn(true))))
                .flatMap(results -> remove(claim, results))
                .onErrorResume(
                        why -> !(why instanceof Claim.Lost),
                        why -> unlessShuttingDown(claim, why).then(Mono.defer(() -> {
                            failed.accept(why);
                            return countFailure(claim, why).then(Mono.empty());
                        })))
                .flatMapIterable(results -> results);
    }

    private <R> Mono<List<R>> remove(Claim claim, List<R> results) {
        undelivered.addAndGet(results.size());
        Mono<Void> removed = claim.done()
                .onErrorResume(QuotaWait::isExceeded, full -> commitWhenThereIsRoom(claim))
                .doOnSuccess(done -> {
                    failuresInARow.set(0);
                    failing.succeeded(claim.job());
                });
        return results.isEmpty()
                ? removed.then(Mono.empty())
                : removed.doOnError(notRemoved -> undelivered.addAndGet(-results.size()))
                        .thenReturn(results);
    }

    private Mono<Void> commitWhenThereIsRoom(Claim claim) {
        return waitForRoom(
                claim, claim.done().retryWhen(backPressure.ofCommit(claim.path(), any -> true, claim.lost())));
    }

    /** Work that has found no room runs again under the same claim, because the service counts claims and retries against the element. */
    private Mono<Void> beforeRestart(Claim claim, Throwable why, long restarts) {
        if (!BackPressure.isCauseOf(why) || JobFailures.forbidsRetry(why)) {
            return Mono.error(why);
        }
        Mono<Void> delay = Mono.defer(() -> backPressure.beforeRestart(claim.path(), why, restarts + 1));
        return waitForRoom(
                        claim,
                        Mono.firstWithSignal(interruption(claim), claim.renew().then(delay)))
                // A stream that is to fail waits for its claims.
                .then(Mono.defer(() -> failure.get() == null ? Mono.empty() : Mono.error(new Claim.Lost())));
    }

    /** A full quota may concern no other job, so the others go on. */
    private Mono<Void> waitForRoom(Claim claim, Mono<Void> wait) {
        return slots.whileWaiting(wait, claim.bytes()).doFirst(() -> crashes.workEnded(claim));
    }

    /** Fails when a job that is not working must be given back. */
    private Mono<Void> interruption(Claim claim) {
        return Mono.defer(
                () -> Mono.firstWithSignal(stopping.asMono().then(Mono.error(Claim.Lost::new)), claim.lost()));
    }

    /** A shutdown makes healthy jobs fail. Such a job keeps its slot, so that no others follow it, and is given back in the end. */
    private Mono<?> unlessShuttingDown(Claim claim, Throwable why) {
        if (!shutdown.hasBegun()) {
            return Mono.empty();
        }
        LOG.info("the work on {} failed while the application is shutting down: {}", claim.path(), why.toString());
        return interruption(claim);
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
        int failed = claim.failures() + 1;
        if (JobFailures.forbidsRetry(why)) { // the job is at fault, not the consumer
            failing.gaveUp(claim.job());
            return claim.setAside(failures.report(claim.path(), failed, why));
        }
        int inARow = failuresInARow.updateAndGet(before -> Math.min(HOPELESS_FAILURES, before + 1));
        long delayMillis = failing.failed(claim.job(), rules, failed);
        String reason = failures.report(claim.path(), failed, why);
        return failures.isLast(failed, why)
                ? claim.setAside(reason)
                : claim.retry(delayMillis, avoidance(inARow, failed == rules.attempts() - 1));
    }

    private static Duration avoidance(int failuresInARow, boolean lastAttempt) {
        if (failuresInARow < BROKEN_FAILURES) {
            return AVOIDANCE;
        }
        if (!lastAttempt) {
            return BROKEN_AVOIDANCE;
        }
        return failuresInARow < HOPELESS_FAILURES ? LAST_AVOIDANCE : HOPELESS_AVOIDANCE;
    }

    /** Stops taking elements once the work that is running now has ended, and fails the stream after the remaining work. */
    public void failWhenIdle(Throwable why) {
        if (!failure.compareAndSet(null, why)) {
            return;
        }
        pause = stopping.asMono().timeout(FAILURE_PAUSE, Mono.empty()).cache();
        resources.add(whenRunning(Claim::ended).subscribe(null, null, this::stop));
        if (rules.timeLimit() == null) {
            resources.add(Mono.delay(FAILURE_DELAY_MAX).subscribe(late -> cancelWork()));
        }
    }

    /** Drains this consumer when the signal emits or completes. If the signal fails, so does the stream. */
    public void drainWhen(Publisher<?> signal) {
        resources.add(Mono.from(signal)
                .doOnError(why -> failure.compareAndSet(null, why))
                .onErrorComplete()
                .subscribe(null, null, this::drain));
    }

    /** Takes no more elements, and gives those back that do not finish within the grace period. The stream then ends. */
    private void drain() {
        stop();
        resources.add(Mono.delay(spec.grace()).subscribe(late -> cancelWork()));
    }

    private void stop() {
        stopped = true;
        stopping.tryEmitEmpty();
    }

    private void cancelWork() {
        stop();
        running().forEach(Claim::revoke);
    }
}
