package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.repair.SelfRepairingStore;
import java.io.IOException;

/** Returns the space of removed rows and their blobs to the file system at full speed, and reports when that is done. */
final class SpaceRecovery {
    /** A state file that needs more compaction steps, of up to 8 MiB each, continues at its usual pace. */
    private static final int COMPACTION_STEPS_MAX = 256;

    private static final long READER_POLL_NANOS = Nanos.SECOND;

    interface Checkpoint {
        void run() throws IOException;
    }

    private enum Phase {
        IDLE,
        REQUESTED,
        RUNNING
    }

    private final CheckpointSchedule checkpoints;
    private final ReclaimSchedule reclaiming;
    private final Checkpoint checkpoint;
    private final Runnable onDone;

    private Phase phase = Phase.IDLE;
    private long blobRound;
    private int compactionStepsLeft;

    SpaceRecovery(CheckpointSchedule checkpoints, ReclaimSchedule reclaiming, Checkpoint checkpoint, Runnable onDone) {
        this.checkpoints = checkpoints;
        this.reclaiming = reclaiming;
        this.checkpoint = checkpoint;
        this.onDone = onDone;
    }

    void request() {
        phase = Phase.REQUESTED;
    }

    /** Runs one step, and returns the time after which to call again. Call also after each step of the {@link ReclaimSchedule}. */
    long advance(SelfRepairingStore store) throws IOException {
        if (phase == Phase.IDLE) {
            return Nanos.NEVER;
        }
        if (store.hasReaders() || store.isRewriting()) {
            // A backup, a snapshot or a rewrite keeps the removed data alive. Reporting now would make the leader drop
            // more in vain.
            phase = Phase.REQUESTED;
            return READER_POLL_NANOS;
        }
        if (phase == Phase.REQUESTED) {
            phase = Phase.RUNNING;
            checkpointIfNeeded();
            blobRound = reclaiming.requestRound();
            compactionStepsLeft = COMPACTION_STEPS_MAX;
            return 0;
        }
        if (compactionStepsLeft > 0) {
            // Only a commit without changes shows whether the file can still shrink.
            checkpointIfNeeded();
            checkpointIfNeeded();
            compactionStepsLeft = checkpoints.isNeeded() ? compactionStepsLeft - 1 : 0;
            return 0;
        }
        if (reclaiming.hasFinished(blobRound)) {
            phase = Phase.IDLE;
            onDone.run();
        }
        return Nanos.NEVER;
    }

    private void checkpointIfNeeded() throws IOException {
        if (checkpoints.isNeeded()) {
            checkpoint.run();
        }
    }
}
