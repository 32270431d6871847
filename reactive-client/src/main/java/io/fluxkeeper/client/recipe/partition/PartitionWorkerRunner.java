package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.SerialExecutor;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;

/**
 * Runs one worker for as long as it is subscribed, across all sessions of its client. Compares the worker's assignment
 * with the partitions it holds and emits the difference as events. All fields are modified serially, through
 * {@link SerialExecutor}.
 */
final class PartitionWorkerRunner {
    private static final BitSet NONE = new BitSet();

    private final FluxkeeperClient client;
    private final ZnodePath directory;

    /** Recreates the parent of the worker znodes if it has been deleted. */
    private final Function<FluxkeeperClient, Mono<Void>> createDirectory;

    private final int partitions;
    private final Worker worker;
    private final FluxSink<PartitionEvent> sink;
    private final SerialExecutor executor = new SerialExecutor();
    private final Disposable.Composite following = Disposables.composite();

    /**
     * The partitions that this worker has gained and not yet released. Any thread may read this map, so the thread that
     * detects lease expiry can stop the work on all partitions immediately.
     */
    private final Map<Integer, Holding> holdings = new ConcurrentHashMap<>();

    /** The keys of {@link #holdings}, as a bit set. */
    private final BitSet inUse = new BitSet();

    /** Completes when the worker has finished and removed its znodes. */
    private final Sinks.Empty<Void> left = Sinks.empty();

    private final Sinks.Empty<Void> allReleased = Sinks.empty();

    private @Nullable Registration registration;
    private @Nullable LeaseTimer currentLeaseTimer;
    private Disposable laterGain = Disposables.disposed();
    private Disposable clock = Disposables.disposed();

    /** Whether the session lease is still valid by the local clock, so that the assignment can be trusted. */
    private boolean leaseValid;

    private boolean draining;
    private boolean closing;
    private boolean finished;

    PartitionWorkerRunner(
            FluxkeeperClient client,
            ZnodePath directory,
            Function<FluxkeeperClient, Mono<Void>> createDirectory,
            int partitions,
            Worker worker,
            FluxSink<PartitionEvent> sink) {
        this.client = client;
        this.directory = directory;
        this.createDirectory = createDirectory;
        this.partitions = partitions;
        this.worker = worker;
        this.sink = sink;
    }

    /** @param manual whether the subscriber releases the partitions itself, so that the client cannot see their work */
    void start(boolean manual) {
        Shutdown shutdown = ClientInternals.shutdown(client);
        Mono<Void> released = manual ? shutdown.keepingSessionForRelease(Mono.defer(this::loseAll)) : Mono.empty();
        Disposable closeStep =
                shutdown.onClose(released.then(Mono.create(done -> executor.execute(() -> beforeClose(done)))));
        left.asMono().subscribe(null, null, closeStep::dispose);
        // No partition may arrive while the application closes what the work needs.
        following.add(shutdown.onStop(Mono.fromRunnable(() -> {
            if (!shutdown.isClosing()) {
                executor.execute(this::drain);
            }
        })));
        following.add(client.sessionEvents()
                .mergeWith(ClientInternals.recipeHost(client)
                        .<SessionEvent>termination()
                        .onErrorComplete(ClientClosedException.class))
                .subscribe(
                        event -> executor.execute(() -> onSessionEvent(event)),
                        failure -> executor.execute(() -> finish(failure)),
                        () -> executor.execute(() -> finish(null))));
        following.add(Flux.from(worker.drain())
                .take(1)
                .subscribe(
                        signal -> {},
                        failure -> executor.execute(() -> finish(failure)),
                        () -> executor.execute(this::drain)));
    }

    /** Completes when the subscriber has released every partition, or the lease has run out. */
    private Mono<Void> loseAll() {
        executor.execute(() -> {
            closing = true;
            reconcile();
            signalIfAllReleased();
        });
        return allReleased.asMono();
    }

    private void signalIfAllReleased() {
        if (closing && (holdings.isEmpty() || finished || !leaseValid)) {
            allReleased.tryEmitEmpty();
        }
    }

    /** Removes persistent grants, which would outlive the session. */
    private void beforeClose(MonoSink<Void> done) {
        if (registration != null && registration.grants().arePersistent()) {
            finish(null);
            left.asMono().subscribe(null, null, done::success);
        } else {
            done.success();
        }
    }

    /** Stops the worker and fails its stream. */
    void fail(Throwable failure) {
        executor.execute(() -> registrationFailed(failure));
    }

    private void onSessionEvent(SessionEvent event) {
        leaveSession();
        if (finished) {
            return;
        }
        if (event instanceof SessionEvent.Opened) {
            enter(client.inSession(event.session()), event);
        }
        reconcile();
    }

    private void enter(FluxkeeperClient session, SessionEvent opened) {
        LeaseTimer leaseTimer = LeaseTimer.of(session, opened.session(), null);
        currentLeaseTimer = leaseTimer;
        register(session);
        clock = leaseTimer
                .awaitValid()
                .then(Mono.fromRunnable(() -> executor.execute(() -> setLeaseValid(true))))
                .then(Mono.defer(leaseTimer::awaitExpiry))
                .then(Mono.fromRunnable(() -> {
                    // Stop the work directly rather than through the executor, which a blocked subscriber could delay.
                    holdings.values().forEach(Holding::end);
                    executor.execute(() -> setLeaseValid(false));
                }))
                .repeat()
                .subscribe();
    }

    private void register(FluxkeeperClient session) {
        Registration next = new Registration(
                session,
                directory,
                createDirectory.apply(session),
                partitions,
                worker,
                executor,
                this::reconcile,
                this::registrationFailed);
        registration = next;
        next.start();
    }

    /**
     * Fails the worker's stream, unless the session expired or the client was closed. Those two cases are handled
     * through the session events.
     */
    private void registrationFailed(Throwable failure) {
        if (!OwnZnodes.isSessionOver(failure)) {
            finish(failure);
        }
    }

    private void leaveSession() {
        clock.dispose();
        laterGain.dispose();
        leaseValid = false;
        if (registration != null) {
            registration.stop();
            registration = null;
        }
    }

    private void setLeaseValid(boolean now) {
        leaseValid = now;
        reconcile();
    }

    private void drain() {
        draining = true;
        reconcile();
    }

    /** Compares the assigned partitions with those held, and emits an event for each partition lost or gained. */
    private void reconcile() {
        Registration active = registration;
        if (finished) {
            return;
        }
        if (active != null && active.isGone()) {
            deregister(active).subscribe();
            register(active.session());
            active = null;
        }
        BitSet assigned =
                active == null ? NONE : active.grants().keepable(leaseValid && !closing ? active.assigned() : NONE);
        for (Holding holding : List.copyOf(holdings.values())) {
            if (!assigned.get(holding.partition())) {
                lose(holding, active == null || !leaseValid || closing);
            }
        }
        for (int next = assigned.nextSetBit(0); next >= 0 && active != null; next = assigned.nextSetBit(next + 1)) {
            if (!inUse.get(next)) {
                gain(next, active);
            }
        }
        publishState();
    }

    private void lose(Holding holding, boolean atOnce) {
        if (atOnce) {
            holding.end();
        }
        if (holding.lose()) {
            sink.next(new PartitionEvent.Lost(holding));
        }
        if (holding.isReleased()) {
            forget(holding);
        }
    }

    private void gain(int partition, Registration active) {
        LeaseTimer leaseTimer =
                Objects.requireNonNull(currentLeaseTimer, "a registered worker must have a lease timer");
        // After a process pause, the lease may have run out although its timer has not fired yet.
        if (leaseTimer.left().isZero()) {
            laterGain.dispose();
            laterGain = leaseTimer.awaitValid().subscribe(null, null, () -> executor.execute(this::reconcile));
            return;
        }
        ZnodePath grant = active.grants().take(partition);
        if (grant == null) {
            return; // reconcile() runs again when the grant is ready
        }
        String description = "partition " + partition + " of " + directory.parent();
        Fence fence = Fence.of(active.session(), description, active.since(), List.of(active.path(), grant));
        Holding holding = new Holding(
                partition,
                fence,
                new WorkScope(fence.toString(), leaseTimer),
                released -> executor.execute(() -> released(released)));
        holdings.put(partition, holding);
        inUse.set(partition);
        sink.next(new PartitionEvent.Gained(holding));
    }

    private void released(Holding holding) {
        if (holding.isLost() && holdings.get(holding.partition()) == holding) {
            boolean wasRetiring = isRetiring();
            forget(holding);
            if (isRetiring() == wasRetiring) {
                publishState();
            } else {
                reconcile();
            }
        }
    }

    private boolean isRetiring() {
        return registration != null && registration.grants().isRetiring();
    }

    private void forget(Holding holding) {
        holding.end();
        holdings.remove(holding.partition());
        inUse.clear(holding.partition());
        if (registration != null) {
            registration.grants().revoke(holding.partition());
        }
    }

    private void publishState() {
        signalIfAllReleased();
        Registration active = registration;
        if (active == null || finished) {
            return;
        }
        active.publish(inUse, draining ? 0 : worker.weight());
        if (draining && holdings.isEmpty() && active.isDrained()) {
            finish(null);
        }
    }

    private void finish(@Nullable Throwable failure) {
        if (finished) {
            return;
        }
        leave();
        if (failure == null) {
            sink.complete();
        } else {
            sink.error(failure);
        }
    }

    /** Stops the work on all partitions before deregistering from the service. */
    void cancel() {
        holdings.values().forEach(Holding::end);
        executor.execute(this::leave);
    }

    private void leave() {
        if (finished) {
            return;
        }
        finished = true;
        signalIfAllReleased();
        following.dispose();
        clock.dispose();
        laterGain.dispose();
        deregister(registration).subscribe(null, null, left::tryEmitEmpty);
    }

    /** Stops all work now. The result removes the registration's znodes once the work has ended. */
    private Mono<Void> deregister(@Nullable Registration ended) {
        holdings.values().forEach(Holding::end);
        if (ended == null) {
            return Mono.empty();
        }
        ended.stop();
        return Flux.fromIterable(List.copyOf(holdings.values()))
                .concatMap(holding -> holding.scope().stopped())
                .then(ended.remove());
    }
}
