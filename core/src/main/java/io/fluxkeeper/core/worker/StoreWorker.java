package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.RewriteInputs;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateSwitch;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;

/**
 * Owns a running peer's state store, and decides when to checkpoint, repair, collect blobs, erase purged data and scrub.
 * It is deterministic: the host supplies the thread and the time. The host calls {@link #runDueWork} after each use of
 * the worker or its store, and when the returned time has passed. After an exception, it may only close the store.
 */
public final class StoreWorker {
    /**
     * When disk space is low, compaction runs after each checkpoint with this delay. The delay gives the journal thread
     * time to trim the journal first.
     */
    private static final long COMPACTION_AFTER_COMMIT_NANOS = 300 * Nanos.MILLISECOND;

    /**
     * @param commitBytes the size of uncommitted changes, or of their transactions, that triggers a checkpoint
     * @param commitIntervalNanos the time from the first uncommitted change to a checkpoint; up to ten times longer if
     *     checkpoints are slow
     * @param scrubIntervalNanos the delay from the start, or from the end of a pass, to the next pass; 0 disables scrubbing
     * @param scrubBytesPerSecond the scrubber's maximum read rate
     */
    public record Settings(
            long commitBytes, long commitIntervalNanos, long scrubIntervalNanos, long scrubBytesPerSecond) {}

    private final StateStores files;
    private final BlobFiles blobs;
    private final StoreHost host;
    private final RewriteInputs rewriteInputs;
    private final PurgeErasure erasure;
    private final BackgroundPace pace;
    private final CheckpointSchedule checkpoints;
    private final ReclaimSchedule reclaiming;
    private final PacedScrubber scrubber;
    private final SpaceRecovery recovery;

    private volatile SelfRepairingStore store;

    /** Whether the store may have idle steps to run, which only a commit gives it. */
    private boolean hasIdleWork;

    /** @param rank this peer's position among the members, which gives it its turn for background work */
    public StoreWorker(
            StateStore store, StateStores files, BlobFiles blobs, Settings settings, int rank, StoreHost host) {
        this.files = files;
        this.blobs = blobs;
        this.host = host;
        this.rewriteInputs = new RewriteInputs(host::submit, host::warn, host::onRepaired);
        this.store = new SelfRepairingStore(store, files, rewriteInputs);
        this.erasure = new PurgeErasure(host::warn);
        this.pace = new BackgroundPace(rank, host::nanoTime, host::timeOfDayMillis);
        // The store may already hold uncommitted changes, because startup recovery replays the journal.
        this.checkpoints = new CheckpointSchedule(pace, settings, store.uncommittedBytes() > 0);
        this.reclaiming = new ReclaimSchedule(pace, blobs.fileBytes(), host::spareDiskBytes);
        this.scrubber = new PacedScrubber(pace, blobs, settings, host);
        this.recovery = new SpaceRecovery(
                checkpoints, reclaiming, this::checkpoint, () -> host.submit(new ReplicaInput.SpaceRecovered()));
    }

    /** The current store, which {@link #install} replaces. Other threads may call its thread-safe methods. */
    public SelfRepairingStore store() {
        return store;
    }

    /** Stages the replica's changes for the next checkpoint. */
    public void apply(SizedDelta sized) throws IOException {
        if (checkpoints.isDueBefore(sized, store)) {
            checkpoint();
        }
        store.stage(sized.delta());
        checkpoints.staged(sized);
        reclaiming.logged(sized.delta().loggedBytes());
        Zxid ahead = sized.delta().ahead();
        if (ahead != null) {
            checkpoint();
            host.submit(new ReplicaInput.StoredAhead(ahead));
        }
    }

    /** Runs one step of removing purged data from the files, and reports its status to the replica. */
    public void erasePurged(PurgeErasure.Request request) throws IOException {
        PurgeErasure.Status status = erasure.step(request, store, blobs);
        switch (status) {
            case NEEDS_CHECKPOINT -> checkpoint();
            case NEEDS_COMPACTION -> reclaiming.request(0);
            case ERASED ->
                host.info("Erased the data that was purged up to zxid " + request.purge() + " from this peer's files");
            default -> {}
        }
        host.submit(new ReplicaInput.ErasureStep(status));
    }

    /** Begins to return the space of all that the staged changes have removed. The replica gets a report at the end. */
    public void recoverSpace() {
        recovery.request();
    }

    /** Sends the replica the rows of the change log or the undo log that it has requested. */
    public void readChanges(ReplicaEffect.ReadChanges request) throws IOException {
        host.submit(ReplicaInput.ChangesRead.of(
                store.read(StateTable.ofBlock(request.fromKey()), request.fromKey(), request.bytesMax())));
    }

    /**
     * Makes a received snapshot the current state.
     *
     * @param keepOld whether to keep the previous file under another name, because it may hold data that no other peer has
     */
    public void install(String fileName, boolean keepOld) throws IOException {
        String kept = StateSwitch.run(
                files,
                store,
                fileName,
                keepOld,
                opened -> store = new SelfRepairingStore(opened, files, rewriteInputs));
        checkpoints.stateReplaced();
        if (kept != null) {
            host.warn("the previous state is kept as " + kept + ", because it may hold changes that the leader's"
                    + " snapshot lacks; delete the file once you have checked that no data is missing");
        } else if (keepOld) {
            host.warn("the previous state may hold changes that the leader's snapshot lacks, but it was deleted because"
                    + " the data directory already has the maximum number of kept-state files");
        }
    }

    /** Writes a checkpoint now, and reports it to the replica. */
    public void checkpoint() throws IOException {
        long start = pace.now();
        store.commit();
        long duration = pace.now() - start;
        host.onCheckpoint(duration);
        checkpoints.committed(duration, store);
        hasIdleWork = true;
        if (host.spareDiskBytes() == 0) {
            reclaiming.request(COMPACTION_AFTER_COMMIT_NANOS);
        }
        if (!store.isRewriting()) {
            host.submit(new ReplicaInput.Consensus(
                    new Input.Checkpointed(store.meta().applied())));
        }
    }

    /**
     * Writes a checkpoint if one is due, and runs at most one step of each kind of background work.
     *
     * @return the nanoseconds after which to call again; 0 for at once
     */
    public long runDueWork() throws IOException {
        if (checkpoints.isDue(store)) {
            checkpoint();
        }
        if (host.spareDiskBytes() == 0 || erasure.awaitsCompaction()) {
            reclaiming.retrySoon();
        }
        long untilIdleStep = runIdleStep(); // first, because the state file grows until a reader's copy is done
        long wait = store.repairStep() ? 0 : Math.min(untilIdleStep, reclaiming.advance(store));
        wait = Math.min(wait, recovery.advance(store));
        wait = Math.min(wait, scrubber.advance(store));
        return Math.min(wait, checkpoints.waitNanos());
    }

    /** Returns the time until the next step. */
    private long runIdleStep() {
        if (hasIdleWork && pace.waitNanos() == 0) {
            long start = pace.now();
            hasIdleWork = store.idleStep();
            pace.stepped(start);
        }
        return hasIdleWork ? pace.waitNanos() : Nanos.NEVER;
    }

    /**
     * Looks for damage once more before the peer stops, while the state in memory can still replace the file. On return,
     * the replica has been sent word of the rewrite, if this check or any earlier reader has found damage.
     */
    public void checkBeforeStop() throws IOException {
        scrubber.checkBriefly(store);
        store.repairStep();
    }

    /** Writes the last checkpoint of a graceful stop. The host then closes the store. */
    public void finish() throws IOException {
        if (checkpoints.isNeeded()) {
            checkpoint();
        }
        store.recreateIfDeleted();
        if (store.isDamaged()) {
            host.error("Stopping although the damaged state file " + store.fileName() + " has not been replaced."
                    + " The next start needs the journal, another peer or a backup to repair it");
        }
    }
}
