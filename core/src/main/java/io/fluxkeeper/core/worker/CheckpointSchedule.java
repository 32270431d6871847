package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.store.StateStore;

/** Decides when the store commits its staged changes as a checkpoint. */
final class CheckpointSchedule {
    /** The checkpoint interval is at least this many times the duration of the last checkpoint. */
    private static final int COMMIT_SHARE = 50;

    /** The checkpoint interval is at most this many times the configured interval. */
    private static final int INTERVAL_STRETCH_MAX = 10;

    private final BackgroundPace pace;
    private final StoreWorker.Settings settings;

    /** Whether a checkpoint is needed, either to persist new changes or to reclaim space in the state file. */
    private boolean needed;

    private long commitAtNanos;
    private long lastCommitNanos;

    /** The journal bytes taken up by the transactions since the last checkpoint. */
    private long loggedBytes;

    /** The number of znode rows staged since the last checkpoint. */
    private long stagedZnodes;

    /** @param needed whether a checkpoint is due at once */
    CheckpointSchedule(BackgroundPace pace, StoreWorker.Settings settings, boolean needed) {
        this.pace = pace;
        this.settings = settings;
        this.needed = needed;
        this.commitAtNanos = pace.now();
    }

    boolean isNeeded() {
        return needed;
    }

    /**
     * Whether to commit before this delta is staged, to keep commits small. A commit holds all its pages on the heap,
     * and is written through a single buffer of limited size.
     */
    boolean isDueBefore(SizedDelta next, StateStore store) {
        return needed
                && (store.uncommittedBytes() + next.bytes() > settings.commitBytes()
                        || stagedZnodes + next.znodes() > next.delta().rowsMax());
    }

    boolean isDue(StateStore store) {
        return needed
                && (Math.max(store.uncommittedBytes(), loggedBytes) >= settings.commitBytes()
                        || pace.now() - commitAtNanos >= 0);
    }

    long waitNanos() {
        return needed ? Math.max(0, commitAtNanos - pace.now()) : Nanos.NEVER;
    }

    void staged(SizedDelta staged) {
        stagedZnodes += staged.znodes();
        loggedBytes += staged.delta().loggedBytes();
        if (!needed) {
            needed = true;
            commitAtNanos = pace.now() + intervalNanos();
        }
        if (stagedZnodes > staged.delta().rowsMax() / 2) {
            // At the limit itself, all peers would commit at the same moment.
            commitAtNanos = Nanos.earlier(pace.now() + pace.untilNextTurnNanos(), commitAtNanos);
        }
    }

    void committed(long durationNanos, StateStore store) {
        loggedBytes = 0;
        stagedZnodes = 0;
        lastCommitNanos = durationNanos;
        needed = store.needsCompaction();
        commitAtNanos = pace.now() + intervalNanos();
    }

    /** Forgets the staged changes, which a snapshot has replaced. */
    void stateReplaced() {
        needed = false;
    }

    /**
     * Returns the delay until the next checkpoint. When writes are scattered over the tree, a checkpoint rewrites most
     * pages, however few changes it holds. After a slow checkpoint, the delay therefore grows so that checkpoints use
     * about 2% of the worker's time. The delay stays between one and ten times the configured interval, less what it takes to end in this peer's turn.
     */
    private long intervalNanos() {
        long least = settings.commitIntervalNanos();
        return pace.toTurn(Math.min(Math.max(least, COMMIT_SHARE * lastCommitNanos), INTERVAL_STRETCH_MAX * least));
    }
}
