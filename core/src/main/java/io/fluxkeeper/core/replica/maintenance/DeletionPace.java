package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.Transaction;

/**
 * Proposes a reaper's deletions, and decides how many fit into a tick. The number doubles while the ensemble applies them
 * within the tick, so that the reaper keeps up with the clients, and halves otherwise, so that client writes have priority.
 */
final class DeletionPace {
    static final int PER_TICK_MIN = 16;
    static final int PER_TICK_MAX = 1_024;

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private int allowed = PER_TICK_MIN;
    private int proposed;
    private Zxid last = Zxid.ZERO;

    DeletionPace(ReplicaContext context, LeaderSequencer sequencer) {
        this.context = context;
        this.sequencer = sequencer;
    }

    /** Returns the number of deletions for this tick. */
    int nextTick() {
        boolean keptUp =
                proposed == allowed && !last.isAfter(context.state.applied()) && context.broadcast.hasDiskSpace();
        allowed = keptUp ? Math.min(PER_TICK_MAX, 2 * allowed) : Math.max(PER_TICK_MIN, allowed / 2);
        proposed = 0;
        return allowed;
    }

    /** Returns false if the leader cannot accept more proposals now. */
    boolean propose(Transaction.Body deletion) {
        Zxid zxid = sequencer.propose(
                EncodedTransaction.of(context.ownOrigin(), deletion),
                context.nowMillis,
                context.state,
                context.effects);
        if (zxid != null) {
            last = zxid;
            proposed++;
        }
        return zxid != null;
    }
}
