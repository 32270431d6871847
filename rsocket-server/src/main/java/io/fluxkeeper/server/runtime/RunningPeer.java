package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.repair.RepairPolicy;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.EffectExecutor;
import io.fluxkeeper.core.replica.host.ReplicaListener;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.PeerFailedException;
import io.fluxkeeper.server.PeerStatus;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.audit.RequestObservers;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.loop.BlobThread;
import io.fluxkeeper.server.loop.Delays;
import io.fluxkeeper.server.loop.DiskThreads;
import io.fluxkeeper.server.loop.JournalThread;
import io.fluxkeeper.server.loop.PauseMonitor;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.loop.ReplicaLoop;
import io.fluxkeeper.server.loop.ReplicaMailbox;
import io.fluxkeeper.server.loop.StateSize;
import io.fluxkeeper.server.loop.StoreThread;
import io.fluxkeeper.server.loop.WorkerThread;
import io.fluxkeeper.server.process.HeapExhausted;
import io.fluxkeeper.server.process.ProcessLogging;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a peer's lifecycle: opens its components in order, connects them, and closes them in reverse order, either
 * gracefully or as in a crash. If an essential component fails, the whole peer stops.
 */
public final class RunningPeer implements ReplicaListener {
    private static final Logger LOG = LoggerFactory.getLogger(FluxkeeperServer.class);

    /** The check of the state file may take this fraction of the shutdown timeout: one fifth. */
    private static final int LAST_CHECK_SHARE = 5;

    private final ServerConfig config;
    private final PeerComponents parts;
    private final PeerMeters meters;
    private final HealthState healthState;
    private final @Nullable ObservationRegistry observations;
    /** The observers of client requests. Written by the starting thread before the replica runs. */
    private volatile RequestObservers requestObservers = RequestObservers.NONE;
    /** The Prometheus exporter, or null if the admin port is disabled. */
    private final @Nullable PrometheusExporter metrics;

    private final Runnable onHeapExhausted;

    /** The close actions of the open components, newest first. Guarded by itself. */
    private final Deque<CloseAction> closeActions = new ArrayDeque<>();
    /** Whether the peer has begun to stop. Set by the first stop, kill or failure. */
    private final AtomicBoolean ending = new AtomicBoolean();
    /** The failure that stopped the peer, if any. Written before {@link #ending}, by the thread that detects it. */
    private volatile @Nullable RuntimeException failure;
    /** The requested restart, or null if there is none. Written before {@link #ending} is set. */
    private volatile @Nullable Restart restart;

    private final CompletableFuture<Void> serving = new CompletableFuture<>();
    private final CompletableFuture<Void> dispersed = new CompletableFuture<>();
    private final CompletableFuture<Void> readyToStop = new CompletableFuture<>();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    /** This peer's latest status. Written by the replica thread, read by any thread. */
    private volatile PeerStatus status;
    /** The bound addresses, or null until {@link #start} has bound them. Written by the starting thread. */
    private volatile @Nullable Addresses addresses;
    /** The replica's mailbox, or null until the replica loop runs. Written by the starting thread. */
    private volatile @Nullable ReplicaMailbox mailbox;

    /** Checks the state file before a graceful stop. Written by the starting thread. */
    private volatile Supplier<CompletableFuture<Void>> lastCheck = () -> CompletableFuture.completedFuture(null);

    /** Written by the starting thread. */
    private volatile Supplier<CompletableFuture<Void>> disperseClients = () -> CompletableFuture.completedFuture(null);

    /** Counts the synchronisations with a leader, by mode. Incremented by the replica thread, read by any thread. */
    private final Map<Effect.SyncMode, LongAdder> synchronisations = new EnumMap<>(Effect.SyncMode.class);

    private final ElectionTimer elections;
    private final LongAdder differences = new LongAdder();
    private final LongAdder accessRefusals = new LongAdder();

    /**
     * @param registry the embedding application's meter registry, or null
     * @param observations the embedding application's observation registry, or null
     * @param onHeapExhausted called first if a component runs out of memory, possibly by several threads
     */
    public RunningPeer(
            ServerConfig config,
            PeerComponents parts,
            @Nullable MeterRegistry registry,
            @Nullable ObservationRegistry observations,
            Runnable onHeapExhausted) {
        this.onHeapExhausted = onHeapExhausted;
        this.config = config;
        this.parts = parts;
        this.healthState = parts.healthState();
        this.observations = observations;
        this.metrics = config.admin() == null ? null : new PrometheusExporter(registry);
        this.meters = new PeerMeters(
                metrics != null ? metrics.registry() : registry != null ? registry : new SimpleMeterRegistry(),
                config.id().value());
        this.elections = new ElectionTimer(
                meters.timer("fluxkeeper.election", "Time from losing a leader to serving under one"));
        this.status = PeerStatus.initial(config.id(), Zxid.ZERO);
        for (Effect.SyncMode mode : Effect.SyncMode.values()) {
            synchronisations.put(mode, new LongAdder());
        }
    }

    /**
     * Starts the peer, and blocks until it listens, so it must not run on an event loop. On failure, closes everything
     * that it has opened.
     *
     * @param space the wait for disk space, during which the admin port answers probes; null to start at once
     */
    void start(@Nullable DiskSpaceWait space) throws Exception {
        try {
            open(space);
        } catch (Exception | Error startFailure) {
            ending.set(true);
            try {
                closeAll(true).get(10, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException notClosed) {
                startFailure.addSuppressed(notClosed);
            }
            terminated.complete(null);
            throw startFailure;
        }
    }

    private void open(@Nullable DiskSpaceWait space) throws Exception {
        HostPort adminAddress = null;
        if (metrics != null) {
            closeLater(crash -> run(metrics));
            PeerComponents.Admin admin = parts.admin(config, healthState, metrics);
            closeLater(crash -> admin.close().toFuture());
            adminAddress = admin.address();
        }
        closeLater(crash -> run(meters));
        if (space != null) {
            healthState.changed(false, DiskSpaceWait.note(config));
            space.await();
            healthState.changed(false, "the peer is starting");
        }
        PeerComponents.Opened opened = parts.open(config);
        closeLater(crash -> run(opened.lock()));
        closeLater(crash -> run(opened.values()));
        status = status.with(opened.applied());
        if (!opened.note().isEmpty()) {
            LOG.warn("peer {}: {}", config.id(), opened.note());
        }

        DistributionSummary drains =
                meters.summary("fluxkeeper.replica.drain", "Inputs that the replica handled in one batch");
        ReplicaExecutor replicaThread = parts.replicaExecutor(config, this::failed);
        ReplicaLoop loop = new ReplicaLoop(
                opened.replica(),
                config.mailbox(),
                replicaThread,
                System::currentTimeMillis,
                drains::record,
                this::failed);
        ReplicaMailbox inputs = loop.mailbox();

        int rank = config.ensemble().headMap(config.id()).size();
        StoreThread store = new StoreThread(
                opened.store(), opened.stores(), opened.values(), inputs, config.store(), rank, meters, this::failed);
        store.start();
        closeLater(crash -> crash ? store.kill() : store.stop());
        JournalThread journal = new JournalThread(
                opened.journal(),
                inputs,
                opened.committed(),
                opened.ensembleId(),
                config.journal(),
                meters,
                this::failed);
        journal.start();
        closeLater(crash -> crash ? journal.kill() : journal.stop());
        store.watchDisk(journal::spareDiskBytes);
        WorkerThread pauses = PauseMonitor.start(inputs, this::failed);
        closeLater(crash -> {
            pauses.stop();
            return pauses.ended();
        });
        BlobThread values = new BlobThread(opened.values(), inputs, meters, this::failed);
        values.start();
        closeLater(crash -> values.stop());
        lastCheck = store::checkBeforeStop;
        replicaThread.start();
        closeLater(crash -> {
            loop.stop();
            return replicaThread.stop();
        });

        meters.counter(
                "fluxkeeper.log.dropped",
                "Log lines that were dropped because their destination was blocked, too slow or full",
                ProcessLogging::droppedLines);
        RequestObservers observers = RequestObservers.of(
                config.audit(), new Delays(loop.slowIterations(), journal.longAppends()), meters, observations);
        closeLater(crash -> observers.stop());
        requestObservers = observers;
        PeerComponents.Host host = new PeerComponents.Host(
                config,
                opened,
                inputs,
                store,
                values,
                journal::ensembleId,
                meters,
                observers,
                this::failed,
                new Repairs(store),
                this::failed);
        PeerComponents.Peers peers = parts.peers(host);
        closeLater(crash -> peers.close().toFuture());
        PeerComponents.Clients clients = parts.clients(host);
        closeLater(crash -> clients.close().toFuture());
        disperseClients = () -> clients.disperse().toFuture();
        addresses = new Addresses(
                clients.address(),
                clients.webSocketAddress(),
                clients.zooKeeperAddress(),
                clients.zooKeeperSecureAddress(),
                peers.address(),
                adminAddress);

        registerMeters(inputs, opened.stateSize());
        var _ = serving.thenRun(() -> warnAboutMemory(opened.stateSize()));
        mailbox = inputs;
        loop.start(new EffectExecutor(peers.port(), clients.port(), new DiskThreads(journal, store, values), this));
        healthState.setWarningSupplier(opened.stateSize()::healthWarning);
        healthState.setSessionCheck(opened.stateSize()::hasRoomForSessions);
        healthState.running(loop::lastIterationNanos);
        replicaThread.startTicks(config.timing().tickTime(), inputs::tick);
        closeLater(crash -> run(replicaThread::stopTicks));
        RuntimeException failedMeanwhile = failure;
        if (failedMeanwhile != null) {
            throw failedMeanwhile;
        }
    }

    private void warnAboutMemory(StateSize size) {
        MemoryWarnings.of(size.treeBytes(), config.replica().treeBytesMax())
                .forEach(warning -> LOG.warn("peer {}: {}", config.id(), warning));
    }

    private void registerMeters(ReplicaMailbox inputs, StateSize size) {
        meters.gauge(
                "fluxkeeper.role",
                "This peer's role: 0 = looking for a leader, 1 = following, 2 = leading",
                () -> status.role().ordinal());
        meters.gauge("fluxkeeper.serving", "1 when the peer accepts requests", () -> status.serving() ? 1 : 0);
        meters.gauge("fluxkeeper.epoch", "The epoch that this peer follows or leads", () -> status.epoch());
        meters.gauge(
                "fluxkeeper.zxid.epoch",
                "Epoch of the last transaction applied",
                () -> status.applied().epoch());
        meters.gauge(
                "fluxkeeper.zxid.counter",
                "Counter component of the last applied zxid",
                () -> status.applied().counter());
        meters.gauge("fluxkeeper.znodes", "Znodes in the tree", size::znodes);
        meters.gauge("fluxkeeper.tree.bytes", "Estimated heap used by the tree", size::treeBytes);
        meters.gauge("fluxkeeper.tree.content.bytes", "Size of all paths, data and ACLs", size::contentBytes);
        meters.gauge(
                "fluxkeeper.tree.bytes.max",
                "Size limit above which writes that grow the tree are rejected; 0 for no limit",
                () -> config.replica().treeBytesMax());
        meters.gauge("fluxkeeper.sessions", "Live sessions of the ensemble", size::sessions);
        meters.counter("fluxkeeper.sessions.expired", "Sessions of the ensemble that expired", size::sessionsExpired);
        meters.gauge("fluxkeeper.peers.foreign", "Peers of other ensembles seen in the last 10 s", size::foreignPeers);
        meters.gauge("fluxkeeper.quotas.exceeded", "Paths that exceed a soft quota limit", size::quotasExceeded);
        meters.gauge(
                "fluxkeeper.undo.reach.seconds",
                "Age of the oldest point to which the whole tree can be restored",
                () -> TimeUnit.MILLISECONDS.toSeconds(size.undoReach().millis()));
        meters.gauge(
                "fluxkeeper.undo.shortened",
                "1 if the undo log cannot keep its promise",
                () -> size.undoReach().shortened() ? 1 : 0);
        meters.gauge(
                "fluxkeeper.undo.bytes",
                "Size of the undo log, including its large values",
                () -> size.undoReach().bytes());
        meters.gauge(
                "fluxkeeper.purge.pending",
                "1 if this peer's files may still hold purged data",
                () -> size.isErasurePending() ? 1 : 0);
        meters.counter(
                "fluxkeeper.states.differ",
                "State mismatches that this leader found where no quorum agreed on the correct state",
                differences::sum);
        meters.counter(
                "fluxkeeper.access.would.refuse",
                "Requests at this peer that ACLs would have denied if they were enforced",
                accessRefusals::sum);
        synchronisations.forEach((mode, count) ->
                meters.counter("fluxkeeper.sync", "Synchronisations with a leader", count::sum, "mode", mode.name()));
        for (ReplicaMailbox.LaneName lane : ReplicaMailbox.LaneName.values()) {
            String name = lane.name().toLowerCase(Locale.ROOT);
            meters.gauge(
                    "fluxkeeper.mailbox.waiting",
                    "Inputs waiting in one of the replica's input queues",
                    () -> inputs.waiting(lane),
                    "lane",
                    name);
            meters.counter(
                    "fluxkeeper.mailbox.refused",
                    "Inputs rejected because one of the replica's input queues was full",
                    () -> inputs.refused(lane),
                    "lane",
                    name);
        }
    }

    /**
     * Stops gracefully: sends TLS clients to other peers, rejects new requests, transfers leadership, answers pending requests, closes the listeners, and
     * makes everything durable. Then {@link #terminated} completes.
     */
    public void stop() {
        ReplicaMailbox inputs = mailbox;
        if (inputs == null || ending.get()) {
            end(false);
            return;
        }
        LOG.info("peer {}: stopping", config.id());
        healthState.stopping();
        if (status.serving() && (config.ensemble().size() > 1 || !config.id().equals(status.leader()))) {
            CompletableFuture<Void> _ = disperseClients.get().whenComplete((_, _) -> stopReplica(inputs));
        } else {
            stopReplica(inputs);
        }
    }

    /** Completes once a stop has sent the TLS clients to other peers, or has no need to. */
    public CompletableFuture<Void> dispersed() {
        return dispersed;
    }

    private void stopReplica(ReplicaMailbox inputs) {
        dispersed.complete(null);
        // The replica delays the stop for a rewrite of the state file, but only for one that it knows of.
        CompletableFuture<Void> told = lastCheck
                .get()
                .completeOnTimeout(null, config.shutdownTimeout().toMillis() / LAST_CHECK_SHARE, TimeUnit.MILLISECONDS)
                .thenRun(() -> inputs.internal(new ReplicaInput.ShutDown()));
        CompletableFuture<Void> _ = CompletableFuture.allOf(told, readyToStop)
                .completeOnTimeout(null, config.shutdownTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> end(false));
    }

    /** Simulates a crash: no leader transfer, no flush and no checkpoint. */
    public void kill() {
        end(true);
    }

    private void failed(String part, Throwable cause) {
        if (HeapExhausted.isCauseOf(cause)) {
            onHeapExhausted.run();
        }
        Throwable unwrapped = cause instanceof UncheckedIOException wrapper ? wrapper.getCause() : cause;
        if (DiskSpaceWait.isOutOfSpace(cause, config)) {
            // Nobody knows how much of the write reached the disk, so the peer recovers as after a crash.
            PeerFailedException why = new PeerFailedException(part, cause);
            LOG.error("peer {} stops until there is disk space: {}", config.id(), why.getMessage());
            failure = why;
            restart = new Restart(null, true);
            end(true);
        } else if (unwrapped instanceof DamagedStateException && parts.isReplicated()) {
            // The state in memory is missing or damaged too, or the store would have repaired itself.
            LOG.error("peer {}: Restarting to repair the state file: {}", config.id(), unwrapped.getMessage());
            restart = restart == null ? new Restart(null, false) : restart;
            end(true);
        } else {
            failed(new PeerFailedException(part, cause));
        }
    }

    private void failed(RuntimeException why) {
        LOG.error("peer {} stops: {}", config.id(), why.getMessage());
        LOG.debug("stack trace of the failure", why.getCause());
        failure = why;
        serving.completeExceptionally(why);
        end(true);
    }

    private void end(boolean crash) {
        dispersed.complete(null);
        if (ending.compareAndSet(false, true)) {
            CompletableFuture<Void> _ = closeAll(crash).whenComplete((done, ignored) -> closed());
        }
    }

    /** Completes {@link #terminated}, exceptionally if a component failed before or during the stop. */
    private void closed() {
        Restart next = restart;
        if (next != null && next.outOfSpace()) {
            status = status.with(new Effect.Status(
                    Role.LOOKING, status.membership(), status.epoch(), null, 0, false, DiskSpaceWait.note(config)));
        }
        RuntimeException why = failure;
        if (why == null) {
            terminated.complete(null);
        } else {
            terminated.completeExceptionally(why);
        }
    }

    /** Closes the components sequentially, newest first. A failure to close one does not prevent closing the rest. */
    private CompletableFuture<Void> closeAll(boolean crash) {
        CompletableFuture<Void> closed = CompletableFuture.completedFuture(null);
        for (CloseAction next = nextToClose(); next != null; next = nextToClose()) {
            CloseAction closing = next;
            closed = closed.thenCompose(before -> closeOne(closing, crash));
        }
        return closed;
    }

    private CompletableFuture<Void> closeOne(CloseAction closing, boolean crash) {
        CompletableFuture<Void> closed;
        try {
            closed = closing.close(crash);
        } catch (RuntimeException broken) {
            closed = CompletableFuture.failedFuture(broken);
        }
        return closed.exceptionally(broken -> {
            LOG.warn("peer {}: a component failed to close during shutdown: {}", config.id(), broken.toString());
            return null;
        });
    }

    private void closeLater(CloseAction closing) {
        synchronized (closeActions) {
            closeActions.push(closing);
        }
    }

    private @Nullable CloseAction nextToClose() {
        synchronized (closeActions) {
            return closeActions.poll();
        }
    }

    private static CompletableFuture<Void> run(AutoCloseable closeable) {
        try {
            closeable.close();
            return CompletableFuture.completedFuture(null);
        } catch (Exception broken) {
            return CompletableFuture.failedFuture(broken);
        }
    }

    @Override
    public void statusChanged(Effect.Status changed) {
        PeerStatus before = status;
        status = before.with(changed);
        elections.changed(before, status);
        String description = status.describe(before.note());
        healthState.changed(changed.serving(), status.describe(null));
        if (changed.stalled()) {
            healthState.stalled(status.describe(null));
        }
        if (status.needsOperator() || changed.stalled()) {
            LOG.warn("peer {}: {}", config.id(), description);
        } else {
            LOG.info("peer {}: {}", config.id(), description);
        }
        if (changed.serving()) {
            serving.complete(null);
        }
    }

    @Override
    public void synchronizedWithLeader(Effect.Synchronized how) {
        Objects.requireNonNull(synchronisations.get(how.mode())).increment();
        String from = switch (how.mode()) {
            case DIFF -> "from";
            case TRUNC -> "to";
            case SNAP -> "of";
        };
        LOG.info(
                "peer {}: synchronised with leader {} by {} {} {}, {} entries",
                config.id(),
                how.leader(),
                how.mode(),
                from,
                how.begin(),
                how.entryCount());
    }

    @Override
    public void membersChanged(JointConfig members) {
        LOG.info("peer {}: a quorum now requires a majority of the peers {}", config.id(), members.describe());
    }

    @Override
    public void applied(Zxid zxid) {
        status = status.with(zxid);
    }

    @Override
    public void statesDiffer(Zxid zxid, List<PeerId> peers) {
        differences.increment();
        LOG.error(
                "peer {}: at {} the state of {} differs from this leader's, and no quorum shows which one is right; compare the"
                        + " trees, empty the data directory of the peer that is wrong, and please report this",
                config.id(),
                zxid,
                peers);
    }

    @Override
    public void wouldRefuse(String who, String what, boolean first) {
        accessRefusals.increment();
        if (first) {
            LOG.info("peer {}: once ACLs are enforced, {} will be denied to {}", config.id(), what, who);
        }
    }

    @Override
    public void sessionExpired(SessionId session, Zxid zxid) {
        requestObservers.audit().sessionExpired(session, zxid);
    }

    @Override
    public void warn(String message) {
        LOG.warn("peer {}: {}", config.id(), message);
    }

    @Override
    public void quotaReached(String path, String what) {
        LOG.warn("peer {}: the quota of {} {}", config.id(), path, what);
    }

    @Override
    public void defect(Zxid zxid, RuntimeException defect) {
        LOG.error(
                "peer {}: transaction {} hit a bug and was refused by all peers; please report this",
                config.id(),
                zxid,
                defect);
    }

    @Override
    public void readyToStop() {
        readyToStop.complete(null);
    }

    public ServerConfig config() {
        return config;
    }

    public PeerStatus status() {
        return status;
    }

    /** Returns the bound addresses. Available only after {@link #start}. */
    public Addresses addresses() {
        Addresses bound = addresses;
        if (bound == null) {
            throw new IllegalStateException("the peer is not listening yet");
        }
        return bound;
    }

    /** Completes when the peer first serves requests; fails if the peer fails before that. */
    CompletableFuture<Void> serving() {
        return serving;
    }

    /** Completes when everything is closed; fails with the cause if a failure stopped the peer. */
    CompletableFuture<Void> terminated() {
        return terminated;
    }

    /**
     * The addresses that the peer has bound.
     *
     * @param webSocket null if WebSocket is disabled
     * @param zooKeeper null if the ZooKeeper port is disabled
     * @param zooKeeperSecure null if the secure ZooKeeper port is disabled
     * @param peers null if there is no peer port
     * @param admin null if the admin port is disabled
     */
    public record Addresses(
            HostPort clients,
            @Nullable HostPort webSocket,
            @Nullable HostPort zooKeeper,
            @Nullable HostPort zooKeeperSecure,
            @Nullable HostPort peers,
            @Nullable HostPort admin) {}

    private interface CloseAction {
        CompletableFuture<Void> close(boolean crash);
    }

    /** Returns the restart request, or null unless the peer stopped in order to restart. */
    @Nullable Restart requestedRestart() {
        return restart;
    }

    /**
     * A request to restart the peer.
     *
     * @param repaired the repair to install before the restart; null if there is none
     * @param outOfSpace whether the restart must wait for disk space
     */
    record Restart(@Nullable RepairResult repaired, boolean outOfSpace) {}

    private final class Repairs implements RepairPolicy.Peer {

        private final StoreThread store;

        Repairs(StoreThread store) {
            this.store = store;
        }

        @Override
        public Membership membership() {
            return status.membership();
        }

        @Override
        public boolean isServing() {
            return status.serving();
        }

        @Override
        public Zxid applied() {
            return status.applied();
        }

        @Override
        public boolean hasLeader() {
            return status.leader() != null;
        }

        @Override
        public List<String> missingBlocks() {
            return store.missingBlocks();
        }

        @Override
        public void offerBlocks(StateChunk blocks) {
            store.offerBlocks(blocks);
        }

        @Override
        public void restart(RepairResult repaired) {
            restart = new Restart(repaired, false);
            stop();
        }
    }
}
