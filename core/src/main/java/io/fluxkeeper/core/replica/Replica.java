package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.admission.TreeSizeLimit;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.past.UndoReach;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.repair.RewriteProgress;
import io.fluxkeeper.core.replica.blob.BlobLoader;
import io.fluxkeeper.core.replica.blob.BlobRepair;
import io.fluxkeeper.core.replica.context.InternalReplyHandle;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaOutput;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.AddressAnnouncement;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplicaView;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.fifo.FifoProcessor;
import io.fluxkeeper.core.replica.fifo.FifoSessions;
import io.fluxkeeper.core.replica.maintenance.ConsistencyChecker;
import io.fluxkeeper.core.replica.maintenance.ContainerReaper;
import io.fluxkeeper.core.replica.maintenance.MembershipProcessor;
import io.fluxkeeper.core.replica.maintenance.SpaceReclaimer;
import io.fluxkeeper.core.replica.maintenance.TtlReaper;
import io.fluxkeeper.core.replica.maintenance.UndoDiskBudget;
import io.fluxkeeper.core.replica.maintenance.UndoPurger;
import io.fluxkeeper.core.replica.maintenance.UndoTrimmer;
import io.fluxkeeper.core.replica.read.ChangeLogReads;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.replica.read.ResponseBudget;
import io.fluxkeeper.core.replica.recipe.RecipeStreams;
import io.fluxkeeper.core.replica.request.RequestKinds;
import io.fluxkeeper.core.replica.sequencer.FeatureVersionGate;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.replica.sequencer.VersionRaiser;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.replica.session.SessionProcessor;
import io.fluxkeeper.core.replica.session.StallEvictor;
import io.fluxkeeper.core.replica.write.ForwardedWriteProcessor;
import io.fluxkeeper.core.replica.write.WriteProcessor;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.watch.WatchOutput;
import io.fluxkeeper.core.watch.Watches;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The core of one peer: an atomic broadcast that orders transactions, the state they are applied to, and the processors
 * that handle client requests. It is a deterministic state machine without threads, clocks, sockets or disks, so the
 * same inputs give the same effects. The host (the server or the simulator) calls {@link #handle} for each input of a
 * batch, and then {@link #endOfBatch} once.
 */
public final class Replica {
    /**
     * How long a client may leave watch items unread while other clients are waiting for the memory that those items
     * occupy.
     */
    private static final int UNSENT_STALL_MILLIS = 2_000;

    /** How often the reach of the undo log is measured, which visits some thousand labels. */
    private static final int UNDO_REACH_MILLIS = 2_000;

    private final ReplicaContext context;
    private final DurabilityGate gate;
    private final FeatureVersionGate versions;
    private final Attachments attachments = new Attachments();
    private final LeaderSequencer sequencer;
    private final WriteProcessor writes;
    private final BlobLoader values;
    private final BlobRepair repair;
    private final ResponseBudget responseBudget;
    private final ChangeLogReads changeLogReads;
    private final ReadProcessor reads;
    private final SessionProcessor sessions;
    private final PeerAdminProcessor peer;
    private final RequestDispatcher dispatcher;
    private final FifoProcessor fifo;
    private final Watches watches;
    private final RecipeStreams recipes;
    private final ConsistencyChecker digests;
    private final MembershipProcessor members;
    private final Checkpointer checkpointer;
    private final RewriteProcessor rewrites;
    private final ErasureProcessor erasure;
    private final UndoDiskBudget undoBudget;
    private final Applier applier;
    private final StallEvictor evictor;
    private final ClientRedirector redirector;

    /** All processors, in the order in which their lifecycle hooks are called. */
    private final List<ReplicaProcessor> processors;

    private final PeerMessageDispatcher peerMessages;
    private final Inputs inputs = new Inputs();
    private final FetchedSnapshots fetched = new FetchedSnapshots();

    private List<ReplicaEffect> effects = List.of();
    private @Nullable Zxid trimmable;
    /**
     * The zxid of the newest checkpoint. The journal is trimmed only up to the previous checkpoint, so that the peer
     * can still recover if the newest one turns out to be damaged.
     */
    private @Nullable Zxid stored;

    private long heldBackBatch;
    private boolean storeBehind;
    private DiskSpaceLevel measuredDisk = DiskSpaceLevel.PLENTY;
    private DiskSpaceLevel effectiveDisk = DiskSpaceLevel.PLENTY;
    private boolean diskReserve = true;
    private UndoReach undoReach = UndoReach.NONE;

    /**
     * @param state the loaded state; {@code broadcast} must have been created with this state's applied zxid
     * @param lastBatch the number of the last batch in the journal; 0 for none
     */
    public Replica(ReplicaConfig config, AtomicBroadcast broadcast, StateMachine state, long lastBatch) {
        this(config, broadcast, state, lastBatch, state.semanticsVersion());
    }

    /** @param versionNeeded the semantics version required by the journal and the state */
    public Replica(
            ReplicaConfig config, AtomicBroadcast broadcast, StateMachine state, long lastBatch, int versionNeeded) {
        this(config, broadcast, state, lastBatch, versionNeeded, WatchBudget.ofDefaultSize());
    }

    /**
     * @param watchBudget the memory budget for watches. The host uses the same object to account for the watches of
     *     native-protocol clients
     */
    public Replica(
            ReplicaConfig config,
            AtomicBroadcast broadcast,
            StateMachine state,
            long lastBatch,
            int versionNeeded,
            WatchBudget watchBudget) {
        gate = new DurabilityGate(lastBatch);
        context = new ReplicaContext(config, broadcast, new Sink(), new Output(), state);
        versions = new FeatureVersionGate(context, versionNeeded, gate::linkDown);
        sequencer =
                new LeaderSequencer(broadcast, new TreeSizeLimit(config.bounds().treeBytesMax()), versions);
        ForwardedWriteProcessor forwards = new ForwardedWriteProcessor(context, sequencer);
        members = new MembershipProcessor(context, effect -> effects.add(effect));
        writes = new WriteProcessor(context, attachments, sequencer, members::addressConflict);
        values = new BlobLoader(context, effect -> effects.add(effect));
        repair = new BlobRepair(context, effect -> effects.add(effect));
        responseBudget = new ResponseBudget(context, values);
        changeLogReads = new ChangeLogReads(effect -> effects.add(effect));
        reads = new ReadProcessor(context, responseBudget, changeLogReads);
        sessions = new SessionProcessor(context, attachments, sequencer, reads);
        redirector = new ClientRedirector(context, members, effect -> effects.add(effect));
        LoadPathPolicy loadPaths = new LoadPathPolicy(context);
        peer = new PeerAdminProcessor(context, attachments, loadPaths);
        dispatcher = new RequestDispatcher(
                context, attachments, writes, reads, sessions, this::status, versions, members, peer);
        fifo = new FifoProcessor(
                context,
                new FifoSessions(context, attachments, sessions, writes),
                responseBudget,
                this::overview,
                watchBudget,
                (connection, events) ->
                        values.sendToConnection(connection, new ReplicaEffect.SendEvents(connection, events)));
        ReplicaConfig.Bounds bounds = config.bounds();
        watches = new Watches(
                new Watches.Bounds(
                        bounds.subscriptionsMax(),
                        bounds.bookmarkTicks(),
                        bounds.subscriberStallTicks(),
                        watchBudget,
                        2 * bounds.answerBytesMax(),
                        Math.max(1, UNSENT_STALL_MILLIS / config.tickMillis())),
                state.changes(),
                state.tree(),
                state.applied(),
                new Output());
        watches.enforcesAcls(state.enforcesAcls());
        recipes = new RecipeStreams(context, attachments, writes, watches, new Output());
        peer.setWatchSources(watches, connection -> fifo.watchesOf(connection) + recipes.sizeOf(connection));
        context.readOnly.onClosing(connection -> {
            watches.connectionClosed(connection);
            fifo.connectionClosed(connection);
        });
        digests = new ConsistencyChecker(context, effect -> effects.add(effect));
        checkpointer = new Checkpointer(context);
        VersionRaiser raiser = new VersionRaiser(context, sequencer, versions);
        applier = new Applier(
                context,
                sequencer,
                raiser,
                writes,
                reads,
                sessions,
                watches,
                recipes,
                fifo,
                digests,
                values,
                checkpointer);
        evictor = new StallEvictor(context, attachments, watches);
        SpaceReclaimer reclaimer = new SpaceReclaimer(context, sequencer);
        UndoTrimmer trimmer = new UndoTrimmer(context, reclaimer);
        undoBudget = new UndoDiskBudget(context, trimmer, () -> {
            checkpointer.flushAll(effects);
            effects.add(new ReplicaEffect.RecoverSpace());
        });
        peerMessages = new PeerMessageDispatcher(context, forwards, writes, reads, sessions, digests, trimmer);
        rewrites = new RewriteProcessor(context, checkpointer, reclaimer, gate::hasLinks, () -> effects);
        erasure = new ErasureProcessor(context, checkpointer, gate, () -> effects);
        processors = List.of(
                raiser,
                values,
                repair,
                sessions,
                forwards,
                writes,
                recipes,
                reads,
                digests,
                fifo,
                responseBudget,
                context.quotas,
                context.readOnly,
                loadPaths,
                members,
                new ContainerReaper(context, sequencer),
                new TtlReaper(context, sequencer),
                reclaimer,
                undoBudget,
                trimmer,
                new UndoPurger(context, reclaimer, changeLogReads),
                rewrites,
                erasure,
                evictor,
                redirector);
    }

    /**
     * Handles one input.
     *
     * @param nowMillis the host's clock; used only by the leader, to timestamp transactions
     * @param effects the list to which the resulting effects are added
     */
    public void handle(ReplicaInput input, long nowMillis, List<ReplicaEffect> effects) {
        this.effects = effects;
        context.nowMillis = nowMillis;
        input.handledBy(inputs);
    }

    /**
     * Ends an input batch. Applies the entries committed in the previous batch, then emits the accumulated peer
     * messages, journal records, dirty rows and replies.
     */
    public void endOfBatch(List<ReplicaEffect> effects) {
        this.effects = effects;
        applier.executeDue(effects);
        if (!context.status.serving() && context.consensusStatus.serving() && context.state.isServable()) {
            statusChanged(context.consensusStatus); // the raise of the version has been applied
        }
        processors.forEach(ReplicaProcessor::endOfBatch);
        context.broadcast.handle(new Input.EndOfBatch(), context.effects);
        reads.applied();
        fifo.flushEvents();
        watches.catchUp(context.config.bounds().sliceMax());
        gate.flush(context.broadcast.lastCommitted(), versions.needed(), effects);
        versions.endOfBatch(effects);
        applier.endOfBatch(effects);
        if (trimmable != null) {
            effects.add(new ReplicaEffect.TrimJournal(trimmable));
            trimmable = null;
        }
    }

    /** Whether the replica has unfinished work. If so, the caller must run another input batch, even an empty one. */
    public boolean hasMoreToDo() {
        return applier.hasDueEntries()
                || watches.hasMoreToDo()
                || reads.hasMoreToDo()
                || recipes.hasMoreToDo()
                || context.broadcast.hasMoreToDo();
    }

    public long znodes() {
        return context.state.znodeCount();
    }

    /** The approximate heap size of the tree. */
    public long treeBytes() {
        return context.state.treeBytes();
    }

    /** The current size of the undo log, including its blobs. */
    public long undoBytes() {
        return context.state.undo().weight();
    }

    /** The size of all paths, data and ACLs, including the large values on disk. */
    public long contentBytes() {
        return context.state.tree().contentBytes();
    }

    /** The number of live sessions in the ensemble. */
    public int sessions() {
        return context.state.sessionCount();
    }

    /** The number of sessions that have expired since this peer started. */
    public long sessionsExpired() {
        return sessions.expired();
    }

    /** Whether this peer's files may still hold purged data. */
    public boolean isErasurePending() {
        return erasure.isPending();
    }

    /** How well the undo log covered the tree within the last few seconds. */
    public UndoReach undoReach() {
        return undoReach;
    }

    /** The number of paths that exceed their soft quota. */
    public int quotasExceeded() {
        return context.state.quotasExceeded();
    }

    /** Returns the replica's current metrics. Call only on the thread that calls {@link #handle}. */
    public ReplicaView view() {
        return new ReplicaView(
                context.status,
                context.state.applied(),
                context.broadcast.lastCommitted(),
                context.broadcast.lastLogged(),
                context.state.digest(),
                context.state.znodeCount(),
                attachments.size(),
                writes.size(),
                reads.size(),
                watches.size() + recipes.size(),
                fifo.watches());
    }

    /** Throws if the state is inconsistent. Scans the whole state, so it is meant for tests. */
    public void audit() {
        context.state.audit();
    }

    /** Builds the response to a client's status request. */
    private ServerReply.Status status() {
        Effect.Status status = context.status;
        boolean learning = status.membership() == Membership.LEARNER;
        String note = withWarning(withWarning(status.note(), healthWarning()), securityWarning());
        return new ServerReply.Status(
                context.state.applied(),
                context.config.ensemble().self(),
                learning ? "LEARNING" : status.role().name(),
                status.epoch(),
                status.leader(),
                status.serving() && !context.shuttingDown,
                context.broadcast.lastLogged(),
                attachments.size(),
                0,
                watches.size() + recipes.size() + fifo.watches(),
                context.state.znodeCount(),
                context.config.version(),
                note == null ? null : redirector.withReferral(note),
                context.broadcast.ensembleId());
    }

    private static @Nullable String withWarning(@Nullable String note, @Nullable String warning) {
        return warning == null ? note : note == null || note.isEmpty() ? warning : note + "; " + warning;
    }

    /**
     * Returns a warning if this peer has had contact with another ensemble, or a running peer is not at its listed
     * address; otherwise null.
     */
    public @Nullable String membershipWarning() {
        return members.warning();
    }

    /**
     * Returns a warning about this peer's health problems; null if there are none. Both the status response and the
     * readiness probe show it.
     */
    public @Nullable String healthWarning() {
        String disk = measuredDisk != DiskSpaceLevel.PLENTY
                ? "free disk space is below journal.freeBytesMin: free up disk space or delete znodes"
                : null;
        String space = withWarning(
                diskReserve
                        ? disk
                        : "free disk space is below half of journal.freeBytesMin on this peer, the leader or too many"
                                + " followers: free up disk space, or lower that limit",
                treeWarning());
        String outage = context.status.serving()
                ? null
                : withWarning(missingLinks(), context.readOnly.isActive() ? "in read-only mode" : null);
        return withWarning(withWarning(membershipWarning(), space), outage);
    }

    /** Whether the disks have room to open a session, or to attach one. */
    public boolean hasRoomForSessions() {
        return diskReserve;
    }

    /**
     * Returns a warning if the tree is above 99% of its size limit; otherwise null. The tree may never reach 100%,
     * because writes that do not fit are rejected.
     */
    private @Nullable String treeWarning() {
        long bytesMax = context.config.bounds().treeBytesMax();
        return bytesMax > 0 && treeBytes() > bytesMax - bytesMax / 100
                ? "the tree uses over 99% of replica.treeBytesMax: delete znodes, increase the heap,"
                        + " or raise the limit"
                : null;
    }

    private @Nullable String missingLinks() {
        List<PeerId> missing = context.config.ensemble().others().stream()
                .filter(other -> !gate.isLinked(other))
                .toList();
        return missing.isEmpty()
                ? null
                : "no connection to peers " + missing
                        + ": check that they are running and are configured with this peer's address";
    }

    /** The number of foreign peers, meaning peers of other ensembles, that were recently in contact with this peer. */
    public int foreignPeers() {
        return context.config.ensemble().foreign().count();
    }

    /**
     * Returns a warning if access control is in use but the peer port accepts connections without TLS; otherwise null.
     */
    public @Nullable String securityWarning() {
        return context.operators.warning();
    }

    private ServerReply.Overview overview(List<Identity> identities) {
        StateMachine state = context.state;
        ServerReply.Status status = status();
        return new ServerReply.Overview(
                status.zxid(),
                status,
                state.sessionCount(),
                state.tree().ephemeralCount(),
                state.treeBytes(),
                context.broadcast.servingFollowers().size(),
                state.settings().zooKeeperTimeoutMillisMin(),
                state.settings().zooKeeperTimeoutMillisMax(),
                !context.config.access().strict()
                        || context.operators.allows(OperatorPolicy.Action.LIST_CLIENTS, identities),
                members.quorumStats(reads.pendingReadIndexes()),
                fifo.dataWatches(),
                context.readOnly.isActive());
    }

    private void consensus(Input input) {
        if (input instanceof Input.Persisted persisted) {
            persisted(persisted.batch());
            return;
        }
        if (input instanceof Input.Received received && received.message() instanceof ReplicaMessage message) {
            if (gate.isUp(received.from(), received.link())) { // ignore messages from a closed link
                message.handledBy(received.from(), received.link(), peerMessages);
            }
            return;
        }
        if (input instanceof Input.Received received && received.message() instanceof AddressAnnouncement address) {
            members.announced(received.from(), received.link(), address);
            return;
        }
        if (input instanceof Input.Tick) {
            tick();
        } else if (input instanceof Input.LinkUp up) {
            if (!versions.linkUp(up.peer(), up.link(), up.supportedVersion(), effects)) {
                return;
            }
            gate.linkUp(up.peer(), up.link());
            repair.linkUp(up);
            members.linkUp(up);
        } else if (input instanceof Input.LinkDown down) {
            versions.linkDown(down.peer(), down.link());
            gate.linkDown(down.peer(), down.link());
            repair.linkDown(down);
            members.linkDown(down);
        } else if (input instanceof Input.Checkpointed committed) {
            trimmable = stored;
            stored = committed.zxid();
            context.state.committed(committed.zxid(), context.config.bounds().changeLogMemoryBytes());
        }
        context.broadcast.handle(input, context.effects);
    }

    private void tick() {
        context.tick++;
        sequencer.tick();
        updateDiskLevel();
        diskReserve = context.broadcast.hasDiskReserve();
        processors.forEach(ReplicaProcessor::tick);
        watches.tick(context.tick);
        if (context.tick % context.ticksOf(UNDO_REACH_MILLIS) == 0 && !context.loadingSnapshot) {
            boolean diskFull = undoBudget.isShort() || context.isLeading() && !context.broadcast.hasDiskSpace();
            undoReach = UndoReach.of(context.state.undo(), context.state.tree(), diskFull, context.nowMillis);
        }
    }

    private void updateDiskLevel() {
        DiskSpaceLevel level = undoBudget.effectiveLevel(measuredDisk);
        if (level != effectiveDisk) {
            effectiveDisk = level;
            context.broadcast.handle(new Input.DiskSpace(level), context.effects);
        }
    }

    /**
     * Handles a journal batch that has become durable. If the store's queue is full, the consensus layer is notified
     * only after the store has caught up. This delays the leader's commits, and so applies back-pressure.
     */
    private void persisted(long batch) {
        Input.SnapshotFetched toLoad = fetched.toLoad(batch);
        if (toLoad != null) {
            if (!context.loadingSnapshot) {
                beginLoading(toLoad);
            }
            gate.persisted(batch);
            heldBackBatch = batch;
            return;
        }
        if (storeBehind) {
            heldBackBatch = batch;
            return;
        }
        gate.persisted(batch);
        context.broadcast.handle(new Input.Persisted(batch), context.effects);
    }

    private void storeBehind(boolean behind) {
        storeBehind = behind;
        sequencer.storeBehind(behind);
        context.broadcast.storeBehind(behind);
        applier.storeBehind(behind);
        if (!behind && heldBackBatch != 0) {
            long batch = heldBackBatch;
            heldBackBatch = 0;
            persisted(batch);
        }
    }

    private void subscribed(ReplicaInput.Subscribed subscribed) {
        Refused readOnly = context.readOnly.check(subscribed.connection(), subscribed.request(), RequestKinds::isLocal);
        if (readOnly != null) {
            effects.add(new ReplicaEffect.EndSubscription(subscribed.subscription(), readOnly));
        } else if (subscribed.request() instanceof RecipeRequest recipe) {
            if (recipe instanceof RecipeRequest.Lock resumed && resumed.stamp() == null) {
                // The other streams make writes, which report a missing READ permission themselves.
                resumed.locks()
                        .forEach(
                                lock -> context.aclDryRun.checkWatch(lock.path().value(), subscribed.identities()));
            }
            recipes.subscribe(subscribed, recipe);
        } else if (context.shuttingDown || !context.mayRead(subscribed.connection())) {
            ErrorCode code = context.shuttingDown ? ErrorCode.SHUTTING_DOWN : ErrorCode.NOT_SERVING;
            effects.add(new ReplicaEffect.EndSubscription(
                    subscribed.subscription(),
                    redirector.withReferral(
                            Refused.of(context.state.applied(), code, "this peer is not serving; try another peer"))));
        } else {
            if (subscribed.request() instanceof ClientRequest.Watch watch) {
                context.aclDryRun.checkWatch(watch.path().value(), subscribed.identities());
            }
            watches.subscribe(
                    subscribed.connection(),
                    subscribed.subscription(),
                    subscribed.request(),
                    subscribed.identities(),
                    subscribed.flowControlled());
        }
    }

    private void cancel(long subscription) {
        watches.cancel(subscription);
        recipes.cancel(subscription);
    }

    private void connectionClosed(long connection) {
        attachments.connectionClosed(connection);
        watches.connectionClosed(connection);
        processors.forEach(processor -> processor.connectionClosed(connection));
    }

    private void statusChanged(Effect.Status next) {
        Effect.Status before = context.consensusStatus;
        boolean sameTerm = before.serving()
                && next.serving()
                && before.role() == next.role()
                && before.epoch() == next.epoch()
                && before.link() == next.link();
        if (!sameTerm) {
            applier.executeSlice(effects); // apply committed writes now, so that they do not fail with "leader lost"
        }
        boolean served = context.status.serving();
        context.setStatus(next, versions.adviceOnRaise(next.leader()));
        effects.add(new ReplicaEffect.StatusChanged(context.status));
        if (!sameTerm && before.serving()) {
            sequencer.close();
            processors.forEach(ReplicaProcessor::leaderLost);
        }
        if (!sameTerm && served) {
            context.notServingSinceTick = context.tick;
        }
        if (!sameTerm && context.leadsEpoch(next.epoch())) {
            sequencer.established(context.broadcast.lastLogged());
        }
        if (context.status.serving() && !(sameTerm && served)) {
            context.everServed = true;
            processors.forEach(ReplicaProcessor::leaderFound);
        }
    }

    private void transfer(Effect.SnapshotStep step) {
        effects.add(new ReplicaEffect.StateTransfer(step, LocalState.NONE));
    }

    private void stateFetched(Input.SnapshotFetched input, StateMachine state) {
        applier.executeAll(effects);
        Input.SnapshotFetched compared = input.of(context.broadcast.resolve(state.lineageSince(context.state)));
        fetched.add(compared, state);
        consensus(compared);
    }

    /**
     * Drops the current tree to free memory, and asks the host to load the snapshot's tree. The snapshot has already
     * been verified, and its installation is durable in the journal.
     *
     * <p>The consensus layer sees the load as a slow journal write, and delivers no entries meanwhile. The leader gets
     * no acknowledgements, so it sends at most one window of entries and retains the rest.
     */
    private void beginLoading(Input.SnapshotFetched snapshot) {
        applier.executeAll(effects);
        checkpointer.flushAll(effects);
        context.readOnly.closeAll();
        context.loadingSnapshot = true;
        gate.pauseLogLane(true);
        consensus(new Input.SnapshotLoading(true));
        evictor.evict(StallEvictor.LOADING);
        // The peer's own watches have no connection whose end they would notice.
        watches.endAll(Refused.of(context.state.applied(), ErrorCode.NOT_SERVING, StallEvictor.LOADING));
        recipes.stateReplaced();
        unloadTree();
        transfer(Effect.InstallSnapshot.of(snapshot));
        effects.add(new ReplicaEffect.LoadState());
    }

    private void finishLoading(StateMachine state) {
        fetched.loaded(state);
        context.broadcast.handle(new Input.Persisted(heldBackBatch), context.effects); // installs the snapshot
        heldBackBatch = 0;
        context.loadingSnapshot = false;
        gate.pauseLogLane(false);
        consensus(new Input.SnapshotLoading(false));
    }

    /**
     * Drops the tree and the watches to free their memory. The server or simulator may also call this method after the
     * replica's last input batch.
     */
    public void unloadTree() {
        List.copyOf(watches.connections()).forEach(watches::connectionClosed);
        StateMachine state = context.state;
        state.unloadTree();
        watches.stateReplaced(state.changes(), state.tree(), state.applied());
    }

    /** Replaces this peer's state with the fetched snapshot. */
    private void installState(Effect.InstallSnapshot install) {
        applier.executeAll(effects);
        StateMachine state = fetched.remove(install);
        if (install.keepOld()) {
            checkpointer.flushAll(effects); // the old state file will be kept, so bring it up to date
        }
        context.readOnly.closeAll();
        context.state = state;
        versions.stateReplaced(effects);
        if (!context.loadingSnapshot) {
            transfer(install); // the store must switch to the snapshot before clients see the new state
        }
        checkpointer.stateReplaced();
        watches.stateReplaced(state.changes(), state.tree(), state.applied());
        watches.enforcesAcls(state.enforcesAcls());
        processors.forEach(ReplicaProcessor::stateReplaced);
    }

    /** Dispatches each input to its processor. */
    private final class Inputs implements ReplicaInput.Handler {
        @Override
        public void onConsensus(ReplicaInput.Consensus input) {
            consensus(input.input());
        }

        @Override
        public void onRequested(ReplicaInput.Requested input) {
            dispatcher.dispatch(input);
        }

        @Override
        public void onFifoRequested(ReplicaInput.FifoRequested input) {
            fifo.requested(input);
        }

        @Override
        public void onInspect(ReplicaInput.Inspect input) {
            input.reader().accept(new StateInspector(context, attachments, watches, fifo));
        }

        @Override
        public void onForeignPeer(ReplicaInput.ForeignPeer input) {
            members.foreignPeer(input);
        }

        @Override
        public void onCalled(ReplicaInput.Called input) {
            members.called(input);
        }

        @Override
        public void onInvalidWrite(ReplicaInput.InvalidWrite input) {
            dispatcher.invalidWrite(input);
        }

        @Override
        public void onSubscribed(ReplicaInput.Subscribed input) {
            subscribed(input);
        }

        @Override
        public void onSubscribedTogether(ReplicaInput.SubscribedTogether input) {
            input.streams().forEach(this::onSubscribed);
            input.demands().forEach(this::onDemanded);
        }

        @Override
        public void onDemanded(ReplicaInput.Demanded input) {
            watches.demand(input.subscription(), input.items());
            recipes.demand(input.subscription(), input.items());
        }

        @Override
        public void onCancelled(ReplicaInput.Cancelled input) {
            cancel(input.subscription());
        }

        @Override
        public void onConnectionClosed(ReplicaInput.ConnectionClosed input) {
            connectionClosed(input.connection());
        }

        @Override
        public void onConnectionCongested(ReplicaInput.ConnectionCongested input) {
            watches.congested(input.connection(), input.congested());
        }

        @Override
        public void onConnectionPaused(ReplicaInput.ConnectionPaused input) {
            sessions.touchAll(input.connection());
        }

        @Override
        public void onItemsSent(ReplicaInput.ItemsSent input) {
            watches.itemsSent(input.connection(), input.bytes());
        }

        @Override
        public void onResponsesSent(ReplicaInput.ResponsesSent input) {
            responseBudget.release(input.connection(), input.bytes());
        }

        @Override
        public void onChangesRead(ReplicaInput.ChangesRead input) {
            changeLogReads.completed(input.rows());
        }

        @Override
        public void onStoredAhead(ReplicaInput.StoredAhead input) {
            context.state.storedAhead(input.upTo(), context.config.bounds().changeLogMemoryBytes());
        }

        @Override
        public void onStoreRewriting(ReplicaInput.StoreRewriting input) {
            RewriteProgress progress = input.progress();
            if (progress == null) {
                rewrites.onEnded();
            } else {
                rewrites.onProgress(progress);
            }
        }

        @Override
        public void onErasureStep(ReplicaInput.ErasureStep input) {
            erasure.onStep(input.status());
        }

        @Override
        public void onBlobsRead(ReplicaInput.BlobsRead input) {
            readEnded(input.number());
        }

        @Override
        public void onReadFailed(ReplicaInput.ReadFailed input) {
            values.failed(input.number(), Replica.this::cancel);
            gate.failed(input.number(), effects);
            context.broadcast.entryLost(new Zxid(input.name().zxid()));
            readEnded(input.number());
        }

        private void readEnded(long number) {
            values.filled(number).forEach(watches::blobsSent);
            gate.filled(number);
            responseBudget.resume();
        }

        @Override
        public void onBlobChecked(ReplicaInput.BlobChecked input) {
            repair.checked(input.name(), input.condition());
        }

        @Override
        public void onFetchEnded(ReplicaInput.FetchEnded input) {
            repair.fetchEnded();
        }

        @Override
        public void onStateFetched(ReplicaInput.StateFetched input) {
            stateFetched(input.input(), input.state());
        }

        @Override
        public void onStateLoaded(ReplicaInput.StateLoaded input) {
            finishLoading(input.state());
        }

        @Override
        public void onDiskSpace(ReplicaInput.DiskSpace input) {
            measuredDisk = input.room();
            updateDiskLevel();
        }

        @Override
        public void onFreeSpace(ReplicaInput.FreeSpace input) {
            undoBudget.onMeasured(input);
        }

        @Override
        public void onSpaceRecovered(ReplicaInput.SpaceRecovered input) {
            undoBudget.onSpaceRecovered();
        }

        @Override
        public void onStoreBehind(ReplicaInput.StoreBehind input) {
            storeBehind(input.behind());
        }

        @Override
        public void onShutDown(ReplicaInput.ShutDown input) {
            context.shuttingDown = true;
            context.broadcast.handle(new Input.TransferLeadership(), context.effects);
        }
    }

    /** Handles the effects that the consensus layer emits, in order. */
    private final class Sink implements Effects, Effect.Handler {
        @Override
        public long openBatch() {
            return gate.openBatch();
        }

        @Override
        public void emit(Effect effect) {
            effect.handledBy(this);
        }

        @Override
        public void onSend(Effect.Send send) {
            gate.send(send.to(), send.link(), send.message(), send.when(), values.blobReadAwaitedBy(send.message()));
        }

        @Override
        public void onPersist(Effect.Persist persist) {
            versions.logged(persist.record(), effects);
            if (persist.record() instanceof DurableRecord.SnapshotInstalled installed) {
                fetched.journaled(installed, gate.openBatch());
            }
            gate.persist(persist.record());
        }

        @Override
        public void onDeliver(Effect.Deliver deliver) {
            applier.add(deliver.entry());
        }

        @Override
        public void onStatusChanged(Effect.StatusChanged changed) {
            statusChanged(changed.status());
        }

        @Override
        public void onDisconnect(Effect.Disconnect disconnect) {
            effects.add(new ReplicaEffect.Disconnect(disconnect.peer(), disconnect.link(), disconnect.reason()));
        }

        @Override
        public void onSynchronized(Effect.Synchronized how) {
            effects.add(new ReplicaEffect.Synchronized(how));
        }

        @Override
        public void onMembersChanged(Effect.MembersChanged changed) {
            effects.add(new ReplicaEffect.MembersChanged(changed.members()));
        }

        @Override
        public void onReadIndexReady(Effect.ReadIndexReady ready) {
            reads.indexReady(ready.token(), ready.zxid());
        }

        @Override
        public void onReadIndexLost(Effect.ReadIndexLost lost) {
            // Nothing to do: the read index is requested again from the next leader.
        }

        @Override
        public void onLeaderTransferDone(Effect.LeaderTransferDone done) {
            applier.executeAll(effects); // answer committed writes before the peer stops
            peer.onTransferDone();
            if (context.shuttingDown) {
                writes.shutDown();
                redirector.redirectAll();
                rewrites.afterRewrite(() -> effects.add(new ReplicaEffect.ReadyToStop()));
            }
        }

        @Override
        public void onPinSnapshot(Effect.PinSnapshot offer) {
            checkpointer.flushForSnapshot(effects);
            transfer(offer);
        }

        @Override
        public void onReleaseSnapshot(Effect.ReleaseSnapshot release) {
            transfer(release);
        }

        @Override
        public void onFetchSnapshot(Effect.FetchSnapshot fetch) {
            applier.executeAll(effects); // the snapshot is validated against this state, so update it first
            effects.add(new ReplicaEffect.StateTransfer(fetch, LocalState.of(context.state)));
        }

        @Override
        public void onDiscardSnapshot(Effect.DiscardSnapshot discard) {
            fetched.discard(discard.transfer());
            transfer(discard);
        }

        @Override
        public void onInstallSnapshot(Effect.InstallSnapshot install) {
            installState(install);
        }
    }

    /** Turns the processors' output into effects. */
    private final class Output implements ReplicaOutput, WatchOutput {
        @Override
        public void reply(ReplyHandle handle, ServerReply reply) {
            if (handle instanceof InternalReplyHandle inner) {
                inner.deliver(reply, context.state.applied());
            } else {
                values.sendUnordered(new ReplicaEffect.Reply(
                        handle, reply instanceof Refused refused ? redirector.withReferral(refused) : reply));
            }
        }

        @Override
        public void answer(Caller to, ServerReply reply) {
            if (to.handle() instanceof InternalReplyHandle) {
                reply(to.handle(), reply);
            } else {
                values.sendToConnection(to.connection(), new ReplicaEffect.Reply(to.handle(), reply));
            }
        }

        @Override
        public void replyInOrder(long connection, ReplyHandle handle, ServerReply reply, Zxid applied) {
            values.sendToConnection(connection, new ReplicaEffect.FifoReply(handle, reply, applied));
        }

        @Override
        public void send(PeerId to, long link, ReplicaMessage message) {
            gate.send(to, link, message, Effect.When.NOW);
        }

        @Override
        public void wouldRefuse(String identities, String what, boolean first) {
            effects.add(new ReplicaEffect.WouldRefuse(identities, what, first));
        }

        @Override
        public void warn(String message) {
            effects.add(new ReplicaEffect.Warning(message));
        }

        @Override
        public void quotaReached(String path, String what) {
            effects.add(new ReplicaEffect.QuotaReached(path, what));
        }

        @Override
        public void sessionExpired(SessionId session, Zxid zxid) {
            effects.add(new ReplicaEffect.SessionExpired(session, zxid));
        }

        @Override
        public void closeConnection(long connection, String reason) {
            values.sendToConnection(
                    connection, new ReplicaEffect.CloseConnection(connection, redirector.withReferral(reason)));
        }

        @Override
        public void emit(long connection, long subscription, List<WatchItem> items) {
            values.sendToSubscription(subscription, new ReplicaEffect.Emit(connection, subscription, items));
        }

        @Override
        public boolean isWaitingForBlobs(long subscription) {
            return values.holdsBack(subscription);
        }

        @Override
        public boolean canLoadBlobs() {
            return values.hasCapacity();
        }

        @Override
        public void holdOutputForBlobs() {
            values.holdAll();
        }

        @Override
        public void end(long subscription, Refused why) {
            values.sendToSubscription(subscription, new ReplicaEffect.EndSubscription(subscription, why));
        }

        @Override
        public void wouldHide(ZnodePath path, List<Identity> identities) {
            context.aclDryRun.reportExposed(path.value(), identities);
        }

        @Override
        public void requestCommitPoint() {
            reads.whenSynced(watches::committed);
        }

        @Override
        public void readChanges(String fromKey, int bytesMax) {
            changeLogReads.read(fromKey, bytesMax, watches::changesRead);
        }
    }
}
