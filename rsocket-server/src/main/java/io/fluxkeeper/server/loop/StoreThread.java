package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.worker.SizedDelta;
import io.fluxkeeper.core.worker.StoreHost;
import io.fluxkeeper.core.worker.StoreWorker;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link StoreWorker} on its own thread, and queues the changes and tasks for it. The store repairs damage to its
 * file; any other failure ends this thread and stops the peer.
 */
public final class StoreThread implements StoreTasks, WorkerThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(StoreThread.class);

    private final StateStores files;
    private final Mailbox mailbox;
    private final Settings settings;
    private final StoreWorker worker;
    private final WorkerThread thread;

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

    private boolean failed;

    /** @param rank this peer's position among the members, which gives it its turn for background work */
    public StoreThread(
            StateStore store,
            StateStores files,
            BlobFiles blobs,
            Mailbox mailbox,
            Settings settings,
            int rank,
            PeerMeters meters,
            PeerFailure failure) {
        this.files = files;
        this.mailbox = mailbox;
        this.settings = settings;
        this.worker = new StoreWorker(store, files, blobs, settings.ofWorker(), rank, new Host(meters));
        meters.gauge("fluxkeeper.store.waiting", "Changes waiting to be applied to the store", waitingChanges::get);
        meters.gauge(
                "fluxkeeper.store.waiting.bytes",
                "Bytes of the changes waiting to be applied to the store",
                waitingBytes::get);
        meters.gauge(
                "fluxkeeper.store.damaged",
                "1 if the state file is damaged",
                () -> worker.store().isDamaged() ? 1 : 0);
        meters.gauge(
                "fluxkeeper.journal.damaged",
                "Damaged journal segments that are not trimmed yet",
                () -> blobs.segments().stream()
                        .filter(BlobFile::isDamagedSegment)
                        .count());
        thread = new WorkerThread("fluxkeeper-store", this, failure);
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
        PendingDelta pendingDelta = new PendingDelta(SizedDelta.of(delta));
        int changes = waitingChanges.addAndGet(pendingDelta.changes());
        long bytes = waitingBytes.addAndGet(pendingDelta.sized().bytes());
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
        execute((inUse, ignored) -> worker.install(fileName, keepOld));
    }

    /** Queues rows for a new state file. The store asks for one slice at a time, so they need no limit here. */
    public void rewriteRows(StateSlice slice) {
        execute((inUse, ignored) -> worker.store().accept(slice));
    }

    /** Queues one step of removing purged data from the files. */
    void erasePurged(PurgeErasure.Request request) {
        execute((inUse, ignored) -> worker.erasePurged(request));
    }

    void recoverSpace() {
        execute((inUse, ignored) -> worker.recoverSpace());
    }

    /** See {@link SelfRepairingStore#missingBlocks}. */
    public List<String> missingBlocks() {
        return worker.store().missingBlocks();
    }

    /** Queues change log blocks from another peer for a new state file. */
    public void offerBlocks(StateChunk blocks) {
        execute((inUse, ignored) -> worker.store().offerBlocks(blocks));
    }

    /** Reads the change log rows that the replica has requested. */
    public void readChanges(ReplicaEffect.ReadChanges request) {
        execute((inUse, ignored) -> worker.readChanges(request));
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

    /** Queues {@link StoreWorker#checkBeforeStop}, and completes when it has run. */
    public CompletableFuture<Void> checkBeforeStop() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute((inUse, ignored) -> {
            worker.checkBeforeStop();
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
                worker.runDueWork(); // it must progress even if the queue never empties
            }
            releaseBackPressure();
            if (killed) {
                return WorkerThread.UNTIL_WOKEN;
            }
            return worker.runDueWork();
        } catch (IOException | RuntimeException | Error broken) {
            failed = true; // after this the store must not be written again
            throw broken;
        }
    }

    private void perform(Work work) throws IOException {
        if (work instanceof PendingDelta pendingDelta) {
            applyDelta(pendingDelta);
        } else if (work instanceof Task task) {
            task.task().run(worker.store(), files);
        }
    }

    private void applyDelta(PendingDelta pendingDelta) throws IOException {
        worker.apply(pendingDelta.sized());
        waitingChanges.addAndGet(-pendingDelta.changes());
        waitingBytes.addAndGet(-pendingDelta.sized().bytes());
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

    @Override
    public void end() throws IOException {
        try (StateStore closing = worker.store()) {
            if (!failed && !killed) {
                worker.finish();
            }
        }
    }

    /** Gives the worker the real clocks, the mailbox, the log and the meters. */
    private final class Host implements StoreHost {
        private final Timer commits;
        private final Timer scrubSteps;
        private final LongAdder rewrites = new LongAdder();
        private final LongAdder scrubbedBytes = new LongAdder();
        private final LongAdder scrubPasses = new LongAdder();

        Host(PeerMeters meters) {
            commits = meters.timer("fluxkeeper.store.commit", "Time to write and fsync a checkpoint");
            scrubSteps = meters.timer(
                    "fluxkeeper.scrub.step", "Duration of one step of the scrubber, which verifies files on disk");
            meters.counter("fluxkeeper.store.repaired", "Damaged state files that were written again", rewrites::sum);
            meters.counter("fluxkeeper.scrub.bytes", "Bytes that the scrubber has verified", scrubbedBytes::sum);
            meters.counter("fluxkeeper.scrub.passes", "Complete passes of the scrubber", scrubPasses::sum);
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long timeOfDayMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long spareDiskBytes() {
            return spareDiskBytes.getAsLong();
        }

        @Override
        public void submit(ReplicaInput input) {
            mailbox.internal(input);
        }

        @Override
        public void info(String message) {
            LOG.info("{}", message);
        }

        @Override
        public void warn(String message) {
            LOG.warn("{}", message);
        }

        @Override
        public void error(String message) {
            LOG.error("{}", message);
        }

        @Override
        public void onCheckpoint(long durationNanos) {
            commits.record(durationNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public void onRepaired() {
            rewrites.increment();
        }

        @Override
        public void onScrubStep(long durationNanos, long bytes, boolean endsPass) {
            scrubSteps.record(durationNanos, TimeUnit.NANOSECONDS);
            scrubbedBytes.add(bytes);
            if (endsPass) {
                scrubPasses.increment();
            }
        }
    }

    private sealed interface Work {}

    private record PendingDelta(SizedDelta sized) implements Work {
        int changes() {
            return Math.max(1, sized.delta().changes().size()); // an empty delta still takes a queue slot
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

        private StoreWorker.Settings ofWorker() {
            return new StoreWorker.Settings(
                    commitBytes, commitInterval.toNanos(), scrub.interval().toNanos(), scrub.bytesPerSecond());
        }
    }
}
