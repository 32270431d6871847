package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.store.StateTable;
import java.util.List;

/**
 * On the leader, ensures that deletes free disk space while the disks are full. A delete alone frees nothing, because
 * the change log still keeps the deleted znode's value on disk. Normally new writes push old changes out of the change
 * log, but full disks reject those writes. The leader therefore proposes truncating the change log.
 * {@link UndoTrimmer} sees to the undo log, which keeps such values too.
 */
public final class SpaceReclaimer implements ReplicaProcessor {

    /**
     * How many change log truncations to propose after a delete. The journal is trimmed only up to the previous
     * checkpoint, so freeing the space takes several checkpoints. A checkpoint happens only after a new transaction,
     * and the repeated truncations provide those transactions.
     */
    private static final int TRUNCATIONS = 3;

    /**
     * The interval between change log truncations. It is longer than the default checkpoint interval, so that each
     * truncation gets its own checkpoint.
     */
    private static final int INTERVAL_MILLIS = 12_000;

    /** The most lost undo blocks that are given up at a time. */
    private static final int DROPPED_BLOCKS_MAX = 1_024;

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private long znodes;
    private int pending;
    private long dueTick;
    private long lostBlocksDueTick;

    public SpaceReclaimer(ReplicaContext context, LeaderSequencer sequencer) {
        this.context = context;
        this.sequencer = sequencer;
    }

    @Override
    public void tick() {
        dropLostUndoBlocks();
        boolean deleted = context.state.znodeCount() < znodes;
        znodes = context.state.znodeCount();
        if (!context.isLeading() || context.broadcast.hasDiskSpace()) {
            pending = 0;
            return;
        }
        if (deleted) {
            pending = TRUNCATIONS;
        }
        if (pending > 0 && context.tick >= dueTick && truncateChangeLog()) {
            pending--;
            dueTick = context.tick + context.ticksOf(INTERVAL_MILLIS);
        }
    }

    /** Dropping a lost block raises its horizon, so that readers learn how far back the past reaches. */
    private void dropLostUndoBlocks() {
        if (context.isLeading() && context.tick >= lostBlocksDueTick) {
            List<String> lost = context.state.undo().lostBlocks();
            if (!lost.isEmpty() && giveUp(lost)) {
                lostBlocksDueTick = context.tick + context.ticksOf(INTERVAL_MILLIS);
            }
        }
    }

    /** Proposes to drop blocks of which no peer has an intact copy. Returns false if this peer cannot propose that now. */
    public boolean giveUp(List<String> blocks) {
        boolean proposed =
                blocks.stream().anyMatch(key -> StateTable.ofBlock(key) == StateTable.CHANGES) && truncateChangeLog();
        for (String key : blocks.stream()
                .filter(context.state.undo()::has)
                .limit(DROPPED_BLOCKS_MAX)
                .toList()) {
            proposed |= propose(new Transaction.ReplaceUndoBlock(key, null));
        }
        return proposed;
    }

    private boolean truncateChangeLog() {
        return propose(new Transaction.TruncateChangeLog());
    }

    /** Proposes a transaction that may use the disk's reserve. Returns false if this peer cannot propose it now. */
    boolean propose(Transaction.Body body) {
        if (!sequencer.isOpen(context.state) || !context.broadcast.hasDiskReserve()) {
            return false;
        }
        EncodedTransaction encoded = EncodedTransaction.of(context.ownOrigin(), body);
        return sequencer.propose(encoded, context.nowMillis, context.state, context.effects) != null;
    }
}
