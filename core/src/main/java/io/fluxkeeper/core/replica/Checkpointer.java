package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drives checkpointing: decides when to flush dirty rows to the store, which then commits them as a checkpoint. Under
 * load the same rows change repeatedly, so flushes are delayed to coalesce the writes. The blocks of the change log and
 * the undo log never change and gain nothing from a delay, so they are flushed ahead of the rows.
 */
final class Checkpointer {
    /**
     * The interval between flushes while at most {@code CheckpointBounds.fewRows} rows are dirty. The effective
     * interval is at least one tick.
     */
    static final int FLUSH_MILLIS = 500;

    /** The interval between flushes while the number of dirty rows exceeds {@code CheckpointBounds.fewRows}. */
    static final int WAIT_MILLIS = 10_000;

    /** A tree counts as large if it has this many times more znodes than {@code CheckpointBounds.fewRows}. */
    private static final int LARGE_TREE_FACTOR = 32;

    private final ReplicaContext context;
    private final CheckpointBounds bounds;

    /** The last transaction whose changes have been flushed to the store. */
    private Zxid flushedZxid;

    /**
     * The metadata of the last flushed state. It is needed to flush full blocks early, without the dirty
     * rows.
     *
     * <p>Null while early flushes are disabled. They start only after the current state has had one regular flush. They
     * also wait for the raise of an old state, whose format may have no early blocks.
     */
    private @Nullable StateMeta flushedMeta;

    /** The chain hash of the last applied entry. */
    private long chain;

    private long loggedBytes;
    private long fewDueTick;
    private long manyDueTick;

    Checkpointer(ReplicaContext context) {
        this.context = context;
        this.bounds = context.config.checkpoints();
        this.flushedZxid = context.state.applied();
    }

    void executed(ReplicatedEntry entry) {
        chain = entry.chain();
        loggedBytes += entry.payload().length;
    }

    /** Marks the whole state as flushed after a snapshot is installed, since the store already has all of it. */
    void stateReplaced() {
        flushedZxid = context.state.applied();
        flushedMeta = null;
    }

    void endOfBatch(List<ReplicaEffect> effects) {
        StateMachine state = context.state;
        StateMeta flushed = flushedMeta;
        boolean full = state.dirtyBytes() >= bounds.bytesMax();
        if (shouldFlushRows() || full && (flushed == null || state.fullBlockBytes() < bounds.bytesMax() / 2)) {
            flushAll(effects);
        } else if (full && flushed != null) {
            effects.add(new ReplicaEffect.FlushRows(state.takeFullBlocks(flushed)));
        }
    }

    /** Whether to flush all dirty rows now. Always true during shutdown. */
    private boolean shouldFlushRows() {
        int rows = context.state.dirtyRowCount();
        return context.tick >= manyDueTick
                || context.tick >= fewDueTick && (rows <= bounds.fewRows() || trickles())
                || context.shuttingDown
                || rows >= Math.min(bounds.rowsMax(), context.state.checkpointRowsMax())
                || loggedBytes >= bounds.loggedBytesMax();
    }

    /**
     * If many rows are dirty, flushes them before a snapshot is sent. The snapshot is read from the last checkpoint. An
     * old checkpoint could leave the receiver far behind, or could even be no newer than the receiver's own state.
     */
    void flushForSnapshot(List<ReplicaEffect> effects) {
        if (context.state.dirtyRowCount() > bounds.fewRows()) {
            flushAll(effects);
        }
    }

    /** Flushes all applied changes that the store does not have yet. */
    void flushAll(List<ReplicaEffect> effects) {
        StateMachine state = context.state;
        if (state.applied().equals(flushedZxid)) {
            return;
        }
        flushedZxid = state.applied();
        flushedMeta = state.isServable() ? new StateMeta(flushedZxid, chain, state.digest()) : null;
        int rowsMax = Math.min(state.checkpointRowsMax(), trickles() ? 2 * bounds.fewRows() : Integer.MAX_VALUE);
        fewDueTick = tickIn(FLUSH_MILLIS);
        manyDueTick = tickIn(WAIT_MILLIS);
        effects.add(new ReplicaEffect.FlushRows(
                new StateDelta(flushedZxid, chain, state.digest(), state.takeChanges(), loggedBytes, rowsMax, null)));
        loggedBytes = 0;
    }

    /**
     * Whether a large tree is changing at a modest rate. Its changed rows then rarely share a page, so large commits
     * would save little more than those of {@code fewRows}, and would hold enough pages on the heap to cause long garbage collections. The rate counts
     * rather than the number of rows, since the burst after a pause must not cause the next pause.
     */
    private boolean trickles() {
        long intervals = 1 + Math.max(0, context.tick - fewDueTick) / context.ticksOf(FLUSH_MILLIS);
        return context.state.znodeCount() > (long) LARGE_TREE_FACTOR * bounds.fewRows()
                && context.state.tree().dirtyRowCount() <= intervals * bounds.fewRows();
    }

    private long tickIn(int millis) {
        return context.tick + Math.max(1, millis / context.config.tickMillis());
    }
}
