package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.write.LeaderSequencer;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.ZnodeTree.Expiry;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * On the leader, scans once a second for znodes whose TTL has expired, and proposes their deletion. If a proposal is
 * lost, the next scan finds the znode again.
 */
public final class TtlReaper implements ReplicaProcessor {
    /** Limits the deletions proposed per tick, so that client writes have priority. */
    static final int DELETIONS_PER_TICK_MAX = 16;

    private static final int SCAN_INTERVAL_MILLIS = 1_000;

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private long nextScanTick;

    /** The position of the current scan. */
    private Expiry last = Expiry.FIRST;

    public TtlReaper(ReplicaContext context, LeaderSequencer sequencer) {
        this.context = context;
        this.sequencer = sequencer;
    }

    @Override
    public void tick() {
        if (context.tick < nextScanTick
                || !context.isLeading()
                || !sequencer.isOpen(context.state)
                || !context.broadcast.hasDiskReserve()) {
            return;
        }
        List<Expiry> expired = context.state.tree().expired(context.nowMillis, last, DELETIONS_PER_TICK_MAX);
        for (Expiry expiry : expired) {
            if (!propose(expiry)) {
                return; // the leader cannot accept more proposals now
            }
            last = expiry;
        }
        if (expired.size() < DELETIONS_PER_TICK_MAX) {
            last = Expiry.FIRST;
            nextScanTick = context.tick + Math.max(1, SCAN_INTERVAL_MILLIS / context.config.tickMillis());
        }
    }

    private boolean propose(Expiry expiry) {
        Transaction.Origin origin = context.ownOrigin();
        Transaction.Body body = new Transaction.DeleteExpired(new ZnodePath(expiry.path()), expiry.atMillis());
        return sequencer.propose(EncodedTransaction.of(origin, body), context.nowMillis, context.state, context.effects)
                != null;
    }
}
