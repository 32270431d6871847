package io.fluxkeeper.spring.leader;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.leader.Term;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import io.fluxkeeper.spring.StarterThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Manages the leader elections ("offices") that this instance takes part in while the application runs. Thread-safe.
 */
public final class Leadership implements SmartLifecycle, DisposableBean {
    public static final String DEFAULT_OFFICE = "default";

    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final FluxkeeperClient client;
    private final @Nullable String path;
    private final Duration shutdownTimeout;
    private final Duration gracePeriod;
    private final Duration phaseTimeout;
    private final ApplicationContext context;
    private final Scheduler.Worker announcer = StarterThreads.SCHEDULER.createWorker();
    private final Map<String, Candidacy> candidacies = new ConcurrentSkipListMap<>();
    private final Sinks.Many<String> names = Sinks.many().replay().all();

    /** Keeps successors waiting after the terms have ended here, while Spring's executors await their jobs. */
    private final Disposable.Composite keptForExecutors = Disposables.composite();

    private volatile boolean running;
    private volatile boolean closing;

    /** The {@link System#nanoTime} at which shutdown cancels the methods that return a {@code Mono}. */
    private volatile long monoDeadline;

    /**
     * @param path the parent znode of the elections; null if neither a path nor an application name is configured
     * @param gracePeriod how long running methods may continue at shutdown before they are interrupted
     * @param phaseTimeout how long Spring waits for its executors' tasks, before the grace period begins
     */
    Leadership(
            FluxkeeperClient client,
            @Nullable String path,
            Duration shutdownTimeout,
            Duration gracePeriod,
            Duration phaseTimeout,
            ApplicationContext context) {
        this.client = client;
        this.path = path;
        this.shutdownTimeout = shutdownTimeout;
        this.gracePeriod = gracePeriod;
        this.phaseTimeout = phaseTimeout;
        this.context = context;
    }

    /**
     * Joins the named election for work outside {@link LeaderOnly} methods. The starter cannot see when such work ends, so at shutdown
     * this instance keeps the election until Spring has awaited its requests and executors. Idempotent.
     */
    public void standFor(String election) {
        join(election);
        candidacy(election).ifPresent(Candidacy::markUsedDirectly);
    }

    private Optional<Candidacy> candidacy(String election) {
        return Optional.ofNullable(candidacies.get(election));
    }

    synchronized void join(String election) {
        if (!candidacies.containsKey(election)) {
            Candidacy added = new Candidacy(client, pathOf(election), leading -> announce(election, leading));
            candidacies.put(election, added);
            names.tryEmitNext(election);
            if (running && !closing) {
                added.join();
            }
        }
    }

    private ZnodePath pathOf(String election) {
        if (path == null) {
            throw new SetupException(
                    "Leader election needs an application name or a path. Otherwise, unrelated applications"
                            + " would compete in the same election",
                    "Set spring.application.name or fluxkeeper.leader.path.");
        }
        try {
            return ZnodePath.of(path).child(election);
        } catch (IllegalArgumentException invalid) {
            throw new SetupException(
                    "Invalid election name \"" + election + "\" below " + path + ": " + invalid.getMessage(),
                    "Correct the election name or fluxkeeper.leader.path.",
                    invalid);
        }
    }

    private void announce(String election, boolean leading) {
        LOG.info(
                "This instance {} the election \"{}\"",
                leading ? "is now the leader in" : "is no longer the leader in",
                election);
        announcer.schedule(() -> context.publishEvent(new LeadershipChangedEvent(election, leading)));
    }

    /** Whether this instance is the leader of the default election. */
    public boolean isLeader() {
        return isLeader(DEFAULT_OFFICE);
    }

    /**
     * Whether this instance is the leader of the named election; false if this instance is not a candidate. A call keeps the
     * election at shutdown, as {@link #standFor} does, unless a {@link LeaderOnly} method of the election makes it on the thread that
     * calls or subscribes to the method, before the method's first signal.
     */
    public boolean isLeader(String election) {
        candidacy(election).ifPresent(Candidacy::markRead);
        return leaderTask(election).isPresent();
    }

    /**
     * The current term, for fencing writes or resigning; empty unless this instance is the leader. A {@code void}
     * {@link LeaderOnly} method never gets a later term than the one in which it began. A call keeps the election at shutdown
     * as {@link #isLeader(String)} does, so a reactive method should take its term at its start.
     */
    public Optional<Term> term(String election) {
        candidacy(election).ifPresent(Candidacy::markRead);
        return leaderTask(election).map(LeaderTask::term);
    }

    /** The names of the elections in which this instance is currently the leader. */
    public List<String> officesLed() {
        return candidacies.keySet().stream()
                .filter(election -> leaderTask(election).isPresent())
                .toList();
    }

    /** Streams the name of each election that this instance has joined or joins later. */
    public Flux<String> offices() {
        return names.asFlux();
    }

    Optional<LeaderTask> leaderTask(String election) {
        return candidacy(election).flatMap(Candidacy::currentTask);
    }

    @Override
    public synchronized void start() {
        running = true;
        candidacies.values().forEach(Candidacy::join);
    }

    /**
     * Hands an election that only {@link LeaderOnly} methods use over as soon as they have finished.
     * Spring stops scheduling at this event, but
     * calls {@link #stop} only after slow phases such as the web server's graceful shutdown. Unlike an
     * {@code ApplicationListener}, this method runs after the application's listeners, which therefore still lead.
     */
    @EventListener
    synchronized void onClosing(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            long now = System.nanoTime();
            monoDeadline = now + shutdownTimeout.toNanos();
            closing = true;
            long blockingDeadline = now + phaseTimeout.plus(gracePeriod).toNanos();
            candidacies.values().forEach(election -> election.leaveWhenIdle(blockingDeadline, monoDeadline));
        }
    }

    @Override
    public void stop() {
        boolean executorsWillWait;
        synchronized (this) {
            running = false;
            executorsWillWait = closing && !gracePeriod.isZero();
        }

        long now = System.nanoTime();
        long deadline = now + gracePeriod.toNanos();
        candidacies
                .values()
                .forEach(election -> election.currentTask()
                        .ifPresent(task -> task.awaitIdle(deadline, closing ? monoDeadline : now)));

        if (executorsWillWait) {
            candidacies.values().forEach(election -> keptForExecutors.add(election.holdIfUsedDirectly()));
            keptForExecutors.add(ClientInternals.shutdown(client).onStop(Mono.fromRunnable(keptForExecutors::dispose)));
        }
        Flux.fromIterable(candidacies.values())
                .flatMap(election -> election.withdraw(shutdownTimeout))
                .blockLast();
        if (closing && !announcer.isDisposed()) {
            awaitListeners();
        }
    }

    /** Lets the listeners handle the loss of leadership before Spring destroys their beans. */
    private void awaitListeners() {
        CompletableFuture<Boolean> handled = CompletableFuture.supplyAsync(() -> true, announcer::schedule);
        if (!handled.completeOnTimeout(false, shutdownTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            LOG.warn("A listener for LeadershipChangedEvent is still running after fluxkeeper.shutdown-timeout");
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Returns a low lifecycle phase, so that Spring stops its task schedulers before it stops this bean. Scheduled
     * tasks that are still running can then finish while this instance is still the leader.
     */
    @Override
    public int getPhase() {
        return 0;
    }

    @Override
    public void destroy() {
        keptForExecutors.dispose();
        announcer.dispose();
    }
}
