package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.RewriteInputs;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateSwitch;
import io.fluxkeeper.core.store.StateTable;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies delivered changes to the state store in the background, commits them periodically as a checkpoint, and runs
 * all other tasks that need the store. The store repairs damage to its file; any other failure ends this thread and stops the peer.
 */
public final class StoreThread implements StoreTasks, WorkerThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(StoreThread.class);

    private final StateStores files;
    private final Mailbox mailbox;
    private final Settings settings;
    private final Timer commits;
    private final WorkerThread thread;

    /** The checkpoint interval is at least this many times the duration of the last checkpoint. */
    private static final int COMMIT_SHARE = 50;
    /** The checkpoint interval is at most this many times the configured interval. */
    private static final int INTERVAL_STRETCH_MAX = 10;

    /**
     * When disk space is low, compaction runs after each checkpoint with this delay. The delay gives the journal thread
     * time to trim the journal first.
     */
    private static final Duration COMPACTION_AFTER_COMMIT = Duration.ofMillis(300);

    private volatile LongSupplier spareDiskBytes = () -> Long.MAX_VALUE;

    /** Deltas and tasks, in arrival order. */
    private final ConcurrentLinkedQueue<Work> queue = new ConcurrentLinkedQueue<>();
    /** The number of queued changes. Incremented by the replica thread and decremented by this one. */
    private final AtomicInteger waitingChanges = new AtomicInteger();
    /** The size of the queued changes. Incremented by the replica thread and decremented by this one. */
    private final AtomicLong waitingBytes = new AtomicLong();
    /** Whether back-pressure has been signalled to the replica. Set by the replica thread, cleared by this one. */
    private volatile boolean behind;
    /** Whether to discard queued work on stop, as a crash would. Written by the thread that kills the peer. */
    private volatile boolean killed;

    private volatile boolean stopping;

    private final RewriteInputs rewriteInputs;
    private final PurgeErasure erasure = new PurgeErasure(message -> LOG.warn("{}", message));

    /** Written only by this thread. */
    private volatile SelfRepairingStore store;

    private boolean failed;
    /** Whether a checkpoint is needed, either to persist new changes or to reclaim space in the state file. */
    private boolean uncommitted;

    private long commitAtNanos;
    private long lastCommitNanos;

    /** The journal bytes taken up by the transactions since the last checkpoint. */
    private long loggedBytes;

    /** The number of znode rows staged since the last checkpoint. */
    private long stagedZnodes;

    private final BackgroundPace pace;
    private final ReclaimSchedule reclaiming;

    /** Whether the store may have idle steps to run, which only a commit gives it. */
    private boolean hasIdleWork;

    /** @param rank this peer's position among the members, which gives it its turn for background work */
    public StoreThread(
            StateStore store,
            StateStores files,
            Mailbox mailbox,
            Settings settings,
            int rank,
            PeerMeters meters,
            PeerFailure failure) {
        this.pace = new BackgroundPace(rank, System::nanoTime, System::currentTimeMillis);
        this.reclaiming = new ReclaimSchedule(pace, () -> spareDiskBytes.getAsLong());
        LongAdder rewrites = new LongAdder();
        this.rewriteInputs =
                new RewriteInputs(mailbox::internal, message -> LOG.warn("{}", message), rewrites::increment);
        this.store = new SelfRepairingStore(store, files, rewriteInputs);
        this.files = files;
        this.mailbox = mailbox;
        this.settings = settings;
        // The store may already hold uncommitted changes, because startup recovery replays the journal.
        this.uncommitted = store.uncommittedBytes() > 0;
        this.commitAtNanos = System.nanoTime();
        this.commits = meters.timer("fluxkeeper.store.commit", "Time to write and fsync a checkpoint");
        meters.gauge("fluxkeeper.store.waiting", "Changes waiting to be applied to the store", waitingChanges::get);
        meters.gauge(
                "fluxkeeper.store.waiting.bytes",
                "Bytes of the changes waiting to be applied to the store",
                waitingBytes::get);
        meters.gauge(
                "fluxkeeper.store.damaged", "1 if the state file is damaged", () -> this.store.isDamaged() ? 1 : 0);
        meters.counter("fluxkeeper.store.repaired", "Damaged state files that were written again", rewrites::sum);
        thread = new WorkerThread("fluxkeeper-store", this, failure);
    }

    BackgroundPace pace() {
        return pace;
    }

    public void start() {
        thread.start();
    }

    /** Makes compaction run sooner as {@link JournalThread#spareDiskBytes} falls, and after every checkpoint while it is 0. */
    public void watchDisk(LongSupplier spareBytes) {
        spareDiskBytes = spareBytes;
    }

    /**
     * Queues a delta, and signals back-pressure to the replica at either queue limit. Called on the replica thread;
     * never blocks.
     */
    public void applyDelta(StateDelta delta) {
        PendingDelta pendingDelta = PendingDelta.of(delta);
        int changes = waitingChanges.addAndGet(pendingDelta.changes());
        long bytes = waitingBytes.addAndGet(pendingDelta.bytes());
        queue.add(pendingDelta);
        if ((changes >= settings.changesMax() || bytes >= settings.bytesMax()) && !behind) {
            // The store thread sends StoreBehind(false) only after it sees the flag set. Sending before setting the
            // flag therefore keeps the two signals in order.
            mailbox.internal(new ReplicaInput.StoreBehind(true));
            behind = true;
        }
        thread.wake();
    }

    @Override
    public void execute(StoreTask task) {
        queue.add(new Task(task));
        thread.wake();
    }

    @Override
    public void install(String fileName, boolean keepOld) {
        execute((inUse, ignored) -> replaceWith(fileName, keepOld));
    }

    /** Queues rows for a new state file. The store asks for one slice at a time, so they need no limit here. */
    public void rewriteRows(StateSlice slice) {
        execute((inUse, ignored) -> store.accept(slice));
    }

    /** Queues one step of removing purged data from the files. */
    void erasePurged(PurgeErasure.Request request, BlobFiles blobs) {
        execute((inUse, ignored) -> {
            PurgeErasure.Status status = erasure.step(request, store, blobs);
            switch (status) {
                case NEEDS_CHECKPOINT -> commit();
                case NEEDS_COMPACTION -> reclaiming.request(Duration.ZERO);
                case ERASED ->
                    LOG.info("Erased the data that was purged up to zxid {} from this peer's files", request.purge());
                default -> {}
            }
            mailbox.internal(new ReplicaInput.ErasureStep(status));
        });
    }

    /** See {@link SelfRepairingStore#missingBlocks}. */
    public List<String> missingBlocks() {
        return store.missingBlocks();
    }

    /** Queues change log blocks from another peer for a new state file. */
    public void offerBlocks(StateChunk blocks) {
        execute((inUse, ignored) -> store.offerBlocks(blocks));
    }

    /** Reads the change log rows that the replica has requested. */
    public void readChanges(ReplicaEffect.ReadChanges request) {
        execute((inUse, ignored) -> mailbox.internal(ReplicaInput.ChangesRead.of(
                inUse.read(StateTable.ofBlock(request.fromKey()), request.fromKey(), request.bytesMax()))));
    }

    /**
     * Loads the current state for the replica. Stopping the peer cancels the load, so that a large tree does not delay
     * shutdown.
     */
    public void loadState() {
        execute((inUse, ignored) -> {
            StateMachine.Loader loader = StateMachine.loader();
            try {
                inUse.load((table, key, row) -> {
                    if (stopping) {
                        throw new CancellationException();
                    }
                    loader.accept(table, key, row);
                });
                mailbox.internal(new ReplicaInput.StateLoaded(loader.finish(inUse.meta())));
            } catch (CancellationException stopped) {
                LOG.info("stopped loading the snapshot because the peer is stopping; the next start loads it");
            }
        });
    }

    private void replaceWith(String fileName, boolean keepOld) throws IOException {
        String kept = StateSwitch.run(
                files,
                store,
                fileName,
                keepOld,
                opened -> store = new SelfRepairingStore(opened, files, rewriteInputs));
        uncommitted = false;
        if (kept != null) {
            LOG.warn(
                    "the previous state is kept as {}, because it may hold changes that the leader's snapshot lacks;"
                            + " delete the file once you have checked that no data is missing",
                    kept);
        } else if (keepOld) {
            LOG.warn("the previous state may hold changes that the leader's snapshot lacks, but it was deleted because"
                    + " the data directory already has the maximum number of kept-state files");
        }
    }

    /**
     * Runs a task that looks for damage. The result completes once the replica has been told of the rewrite, if the task
     * or any earlier reader has found some.
     */
    public CompletableFuture<Void> lookForDamage(StoreTask check) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute((inUse, ignored) -> {
            check.run(store, files);
            store.repairStep();
            done.complete(null);
        });
        return done;
    }

    /** Applies the queued changes, writes a checkpoint and closes the store. */
    public CompletableFuture<Void> stop() {
        stopping = true;
        thread.stop();
        return thread.ended();
    }

    /** Closes the store and discards the queued changes, as a crash would. */
    public CompletableFuture<Void> kill() {
        killed = true;
        return stop();
    }

    @Override
    public long runOnce() throws IOException {
        try {
            while (!killed) {
                Work work = queue.poll();
                if (work == null) {
                    break;
                }
                perform(work);
                commitIfDue();
                runBackgroundStep(); // it must progress even if the queue never empties
            }
            releaseBackPressure();
            if (killed) {
                return WorkerThread.UNTIL_WOKEN;
            }
            return parkNanos();
        } catch (IOException | RuntimeException | Error broken) {
            failed = true; // after this the store must not be written again
            throw broken;
        }
    }

    private void perform(Work work) throws IOException {
        if (work instanceof PendingDelta pendingDelta) {
            applyDelta(pendingDelta);
        } else if (work instanceof Task task) {
            task.task().run(store, files);
        }
    }

    private void applyDelta(PendingDelta pendingDelta) throws IOException {
        boolean overflows = store.uncommittedBytes() + pendingDelta.bytes() > settings.commitBytes()
                || stagedZnodes + pendingDelta.znodes() > pendingDelta.delta().rowsMax();
        if (uncommitted && overflows) {
            // Commit early to keep commits small. A commit holds all its pages on the heap, and is written through a
            // single buffer of limited size.
            commit();
        }
        store.stage(pendingDelta.delta());
        stagedZnodes += pendingDelta.znodes();
        loggedBytes += pendingDelta.delta().loggedBytes();
        reclaiming.logged(pendingDelta.delta().loggedBytes());
        if (!uncommitted) {
            uncommitted = true;
            commitAtNanos = System.nanoTime() + intervalNanos();
        }
        if (stagedZnodes > pendingDelta.delta().rowsMax() / 2) {
            // At the limit itself, all peers would commit at the same moment.
            long turn = System.nanoTime() + pace.untilNextTurnNanos();
            commitAtNanos = turn - commitAtNanos < 0 ? turn : commitAtNanos;
        }
        Zxid ahead = pendingDelta.delta().ahead();
        if (ahead != null) {
            commit();
            mailbox.internal(new ReplicaInput.StoredAhead(ahead));
        }
        waitingChanges.addAndGet(-pendingDelta.changes());
        waitingBytes.addAndGet(-pendingDelta.bytes());
        releaseBackPressure();
    }

    /**
     * Releases back-pressure once the queue is at most half full. This thread must also call this method when the queue
     * is empty, because the queue may have drained just before the replica thread set {@link #behind}. A throttled
     * replica sends no further deltas, so nothing else would release it.
     */
    private void releaseBackPressure() {
        if (behind
                && waitingChanges.get() <= settings.changesMax() / 2
                && waitingBytes.get() <= settings.bytesMax() / 2) {
            mailbox.internal(new ReplicaInput.StoreBehind(false));
            behind = false;
        }
    }

    /**
     * Returns the delay until the next checkpoint. When writes are scattered over the tree, a checkpoint rewrites most
     * pages, however few changes it holds. After a slow checkpoint, the delay therefore grows so that checkpoints use
     * about 2% of this thread's time. The delay stays between one and ten times the configured interval, less what it takes to end in this peer's turn.
     */
    private long intervalNanos() {
        long least = settings.commitInterval().toNanos();
        return pace.toTurn(Math.min(Math.max(least, COMMIT_SHARE * lastCommitNanos), INTERVAL_STRETCH_MAX * least));
    }

    private void commitIfDue() throws IOException {
        boolean due = Math.max(store.uncommittedBytes(), loggedBytes) >= settings.commitBytes()
                || System.nanoTime() - commitAtNanos >= 0;
        if (uncommitted && due) {
            commit();
        }
    }

    private void commit() throws IOException {
        long start = System.nanoTime();
        store.commit();
        loggedBytes = 0;
        stagedZnodes = 0;
        lastCommitNanos = System.nanoTime() - start;
        commits.record(Duration.ofNanos(lastCommitNanos));
        uncommitted = store.needsCompaction();
        hasIdleWork = true;
        if (spareDiskBytes.getAsLong() == 0) {
            reclaiming.request(COMPACTION_AFTER_COMMIT);
        }
        commitAtNanos = System.nanoTime() + intervalNanos();
        if (!store.isRewriting()) {
            mailbox.internal(new ReplicaInput.Consensus(
                    new Input.Checkpointed(store.meta().applied())));
        }
    }

    private long parkNanos() throws IOException {
        commitIfDue();
        long rest = runBackgroundStep();
        return uncommitted ? Math.min(rest, Math.max(1, commitAtNanos - System.nanoTime())) : rest;
    }

    /** Returns the time until the next step. */
    private long runIdleStep() {
        if (hasIdleWork && pace.waitNanos() == 0) {
            long start = pace.now();
            hasIdleWork = store.idleStep();
            pace.stepped(start);
        }
        return hasIdleWork ? pace.waitNanos() : WorkerThread.UNTIL_WOKEN;
    }

    /** Runs one step of copying, repair or compaction if it is due, and returns the time until the next. */
    private long runBackgroundStep() throws IOException {
        if (spareDiskBytes.getAsLong() == 0 || erasure.awaitsCompaction()) {
            reclaiming.retrySoon();
        }
        long untilIdleStep = runIdleStep(); // first, because the state file grows until a reader's copy is done
        return store.repairStep() ? 0 : Math.min(untilIdleStep, reclaiming.advance(store));
    }

    @Override
    public void end() throws IOException {
        try (StateStore closing = store) {
            if (!failed && !killed) {
                if (uncommitted) {
                    commit();
                }
                closing.recreateIfDeleted();
                if (store.isDamaged()) {
                    LOG.error(
                            "Stopping although the damaged state file {} has not been replaced. The next start needs"
                                    + " the journal, another peer or a backup to repair it",
                            closing.fileName());
                }
            }
        }
    }

    private sealed interface Work {}

    private record PendingDelta(StateDelta delta, int changes, int znodes, long bytes) implements Work {
        static PendingDelta of(StateDelta delta) {
            long bytes = 0;
            int znodes = 0;
            for (StateChange change : delta.changes()) {
                znodes += change.table() == StateTable.ZNODES ? 1 : 0;
                bytes += change.key().length() + change.bytes();
            }
            int changes = Math.max(1, delta.changes().size()); // an empty delta still takes a queue slot
            return new PendingDelta(delta, changes, znodes, bytes);
        }
    }

    private record Task(StoreTask task) implements Work {}

    /**
     * When to write checkpoints, and when to signal back-pressure.
     *
     * @param commitBytes the size of uncommitted changes that triggers a checkpoint. These changes are held in memory,
     *     so the default is a share of the heap
     * @param commitInterval the time from the first uncommitted change to a checkpoint; up to ten times longer if
     *     checkpoints are slow
     * @param changesMax the number of queued changes at which back-pressure is signalled to the replica
     * @param bytesMax the size of queued changes at which back-pressure is signalled; the default is a share of the
     *     heap
     */
    public record Settings(
            long commitBytes, Duration commitInterval, int changesMax, long bytesMax, ScrubSchedule.Settings scrub) {
        public static final Settings DEFAULT = new Settings(
                MemoryBudgets.ofThisJvm().storeCommit(),
                Duration.ofSeconds(10),
                200_000,
                MemoryBudgets.ofThisJvm().storeQueue());

        public Settings(long commitBytes, Duration commitInterval, int changesMax, long bytesMax) {
            this(commitBytes, commitInterval, changesMax, bytesMax, ScrubSchedule.Settings.DEFAULT);
        }
    }
}
