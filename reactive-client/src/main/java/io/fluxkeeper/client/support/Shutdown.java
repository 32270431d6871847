package io.fluxkeeper.client.support;

import io.fluxkeeper.client.ClientClosedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The one order in which a client shuts down: it stops claiming, gives running jobs their grace period, cancels the remaining work,
 * waits for that work to stop, and closes the session. {@link #close} goes through all stages. An application that has steps of its
 * own in between calls the earlier stages first. Thread-safe.
 */
public final class Shutdown {
    private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);

    /** Delays the failure of a recipe that starts too late. Otherwise {@code retry()} would spin on the closing thread. */
    public static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final Supplier<Duration> sessionTimeout;
    private final Runnable closeSession;
    private final Runnable abandonSession;
    private final Mono<Void> closed;
    private final Sinks.Empty<Void> begun = Sinks.empty();
    private final CloseSteps consumers = new CloseSteps();
    private final CloseSteps taskWorkers = new CloseSteps();
    private final CloseSteps work = new CloseSteps();
    private final CloseSteps cleanups = new CloseSteps();
    private final CloseSteps holders = new CloseSteps();
    private final CloseSteps leases = new CloseSteps();
    private final CloseSteps leasesAtExit = new CloseSteps();
    private final Sinks.Empty<Void> workStopped = Sinks.empty();
    private final Sinks.Empty<Void> overdue = Sinks.empty();
    private final AtomicLong longestGraceMillis = new AtomicLong();
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile boolean released;
    private volatile boolean hasBegun;
    private volatile boolean exiting;

    /** Whether nothing but the steps of {@link #keepSessionAtExit} keeps the session open. */
    private volatile boolean onlyUnwatchedLeases;

    /**
     * @param closeSession must be idempotent
     * @param abandonSession terminates the client, and leaves its session to expire
     * @param closed completes when the client has terminated
     */
    public Shutdown(
            Supplier<Duration> sessionTimeout, Runnable closeSession, Runnable abandonSession, Mono<Void> closed) {
        this.abandonSession = abandonSession;
        this.sessionTimeout = sessionTimeout;
        this.closeSession = closeSession;
        this.closed = closed;
    }

    /** The failure of a recipe that the application's shutdown has stopped while the session is still open. */
    public static ClientClosedException stopped() {
        return new ClientClosedException("the application is shutting down", null);
    }

    /** Keeps a recipe that the shutdown has stopped from starting again when it is resubscribed to, for example by {@code retry}. */
    public <T> Flux<T> staysStopped(Flux<T> recipe) {
        AtomicBoolean stopped = new AtomicBoolean();
        return Flux.defer(() -> stopped.get() ? Mono.delay(RETRY_DELAY).then(Mono.<T>error(Shutdown::stopped)) : recipe)
                .doOnError(ClientClosedException.class, failure -> stopped.set(hasBegun));
    }

    /**
     * Registers the drain of a consumer until the result is disposed.
     *
     * @param awaited whether the jobs have an end, for which the application's requests may wait. {@link #begin} leaves those running
     * @param drain must stop claiming, and complete when the running jobs have ended or were cancelled after the grace period
     */
    public Disposable onDrain(Duration grace, boolean awaited, Mono<Void> drain) {
        longestGraceMillis.accumulateAndGet(TimeUnit.MILLISECONDS.convert(grace), Math::max);
        return (awaited ? taskWorkers : consumers).add(drain);
    }

    /** Registers a step that cancels some work and completes when it has stopped, until the result is disposed. */
    public Disposable onStop(Mono<Void> step) {
        return work.add(step);
    }

    /** Registers a step that runs just before the session closes, until the result is disposed. */
    public Disposable onClose(Mono<Void> step) {
        return cleanups.add(step);
    }

    /**
     * For a step that waits for work under a lock: the session stays open until it has completed, even beyond the shutdown's limit.
     *
     * @param stopped must complete when the lease has run out, at the latest
     */
    public Mono<Void> keepingSession(Mono<Void> stopped) {
        return keep(holders, stopped);
    }

    /**
     * Like {@link #keepingSession}, for a release that is up to the application. That may come after {@link #close}, which therefore
     * completes at the shutdown's limit.
     */
    public Mono<Void> keepingSessionForRelease(Mono<Void> released) {
        return keep(leases, released);
    }

    /**
     * Keeps {@link #closeAtExit} from closing the session before a release, until the result is disposed. The application has not asked
     * for that close, and may still be working under the lock.
     */
    public Disposable keepSessionAtExit(Mono<Void> released) {
        return leasesAtExit.add(released);
    }

    private static Mono<Void> keep(CloseSteps stage, Mono<Void> step) {
        return Mono.defer(() -> {
            Mono<Void> once = step.cache();
            stage.add(once);
            return once;
        });
    }

    /** Completes when the shutdown no longer waits for work to end by itself. */
    public Mono<Void> overdue() {
        return overdue.asMono();
    }

    public boolean hasBegun() {
        return hasBegun;
    }

    /** Whether the session closes as soon as the work has stopped. */
    public boolean isClosing() {
        return closing.get();
    }

    /** Completes when the shutdown begins, or the client terminates without one. */
    public Mono<Void> begun() {
        return Mono.firstWithSignal(begun.asMono(), closed);
    }

    /** Emits the signal of {@link #begun}, and starts to drain the consumers of queues. */
    public void begin() {
        hasBegun = true;
        consumers.start();
        begun.tryEmitEmpty();
    }

    /** Blocks until the jobs of queues have ended or were cancelled. */
    public void awaitConsumers() {
        begin();
        withinGrace(consumers.start(), Shutdown::exitTimer).block();
    }

    /** Blocks until the jobs of queues and the tasks have ended or were cancelled. */
    public void awaitJobs() {
        drain(Shutdown::exitTimer).block();
    }

    /**
     * Cancels the work that is running after {@link #awaitJobs}, and blocks until it has stopped or the time is up. The session stays
     * open, and new work may take locks.
     */
    public void stopWork(Duration stopMax) {
        awaitJobs();
        Mono.firstWithSignal(work.runRegistered(), timeLimit(stopMax, Shutdown::exitTimer))
                .block();
    }

    /**
     * Goes through the remaining stages, with the session timeout as their limit, and completes when the client has terminated.
     * Work that closes its own client would wait for itself, so its wait ends with that limit.
     */
    public Mono<Void> close() {
        return Mono.deferContextual(context -> {
            boolean byWork = RunningWork.of(context) != null || RunningCode.isWorkOnThisThread();
            if (!closing.getAndSet(true)) {
                RunningWork.run(null, () -> finish(sessionTimeout.get(), Mono::delay));
            }
            Mono<Void> waited = byWork ? overdue() : workStopped.asMono();
            return Mono.firstWithSignal(closed, waited.then(Mono.defer(() -> released ? closed : Mono.empty())));
        });
    }

    /**
     * Like {@link #close}, for a process that is exiting. Emits whether the client has terminated in time.
     *
     * @param stageMax how long to wait for cancelled work, but no longer than the session timeout, and then for the service
     */
    public Mono<Boolean> closeAtExit(Duration stageMax) {
        return Mono.defer(() -> {
            exiting = true;
            closing.set(true);
            Duration timeout = sessionTimeout.get();
            Mono<Boolean> unconfirmed = finish(
                            stageMax.compareTo(timeout) < 0 ? stageMax : timeout, Shutdown::exitTimer)
                    .then(exitTimer(stageMax))
                    .thenReturn(false);
            // The process may live on, as after a Spring context has closed. Its heartbeats must not keep a forgotten
            // lease for ever.
            return Mono.firstWithSignal(closed.thenReturn(true), unconfirmed).doOnNext(terminated -> {
                if (!terminated && onlyUnwatchedLeases) {
                    abandonSession.run();
                }
            });
        });
    }

    /** The result completes when the session has been told to close, or is kept for work that has outlasted the limit. */
    private Mono<Void> finish(Duration stopMax, Function<Duration, Mono<?>> timer) {
        drain(timer)
                .then(Mono.defer(
                        () -> Mono.firstWithSignal(work.start().and(cleanups.start()), timeLimit(stopMax, timer))))
                .onErrorComplete() // the application may have disposed of Reactor's schedulers
                .subscribe(null, null, () -> {
                    holders.start().subscribe(null, null, this::closeOnceReleased);
                    overdue.tryEmitEmpty();
                });
        return overdue();
    }

    private void closeOnceReleased() {
        Mono<Void> unwatched = Mono.defer(() -> {
            onlyUnwatchedLeases = true;
            return leasesAtExit.start().doOnTerminate(() -> onlyUnwatchedLeases = false);
        });
        leases.start()
                .then(exiting ? unwatched : Mono.empty())
                .doOnTerminate(() -> released = true)
                .subscribe(null, null, closeSession);
        workStopped.tryEmitEmpty();
    }

    private Mono<Void> drain(Function<Duration, Mono<?>> timer) {
        begin();
        return withinGrace(consumers.start().and(taskWorkers.start()), timer);
    }

    /** Each consumer keeps its own grace period, but with a timer that may not fire at exit. */
    private Mono<Void> withinGrace(Mono<Void> drained, Function<Duration, Mono<?>> timer) {
        Mono<?> latest = Mono.defer(() -> timer.apply(Duration.ofMillis(longestGraceMillis.get())));
        return Mono.firstWithSignal(drained, latest.then()).onErrorComplete();
    }

    private static Mono<Void> timeLimit(Duration stopMax, Function<Duration, Mono<?>> timer) {
        return timer.apply(stopMax)
                .doOnNext(late -> LOG.warn(
                        "running recipes did not stop within {} ms; the session and its locks are kept until their work"
                                + " has stopped and each Lease and Holding is released, or the process exits. See reactive-client/docs/client.md#closing",
                        stopMax.toMillis()))
                .then();
    }

    /** Reactor's timer may run on the thread that has called {@code System.exit}, and would then never fire. */
    private static Mono<Boolean> exitTimer(Duration delay) {
        return Mono.fromFuture(() ->
                new CompletableFuture<Boolean>().completeOnTimeout(true, delay.toMillis(), TimeUnit.MILLISECONDS));
    }
}
