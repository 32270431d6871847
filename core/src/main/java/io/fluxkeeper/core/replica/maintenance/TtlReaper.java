package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.ZnodeTree.Expiry;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * On the leader, scans once a second for znodes whose TTL has expired, and proposes their deletion. If a proposal is
 * lost, the next scan finds the znode again.
 */
public final class TtlReaper implements ReplicaProcessor {

    private static final int SCAN_INTERVAL_MILLIS = 1_000;

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private final DeletionPace pace;
    private long nextScanTick;

    /** The position of the current scan. */
    private Expiry last = Expiry.FIRST;

    public TtlReaper(ReplicaContext context, LeaderSequencer sequencer) {
        this.context = context;
        this.sequencer = sequencer;
        this.pace = new DeletionPace(context, sequencer);
    }

    @Override
    public void tick() {
        if (context.tick < nextScanTick
                || !context.isLeading()
                || !sequencer.isOpen(context.state)
                || !context.broadcast.hasDiskReserve()) {
            return;
        }
        int limit = pace.nextTick();
        List<Expiry> expired = context.state.tree().expired(context.nowMillis, last, limit);
        for (Expiry expiry : expired) {
            if (!propose(expiry)) {
                return; // the leader cannot accept more proposals now
            }
            last = expiry;
        }
        if (expired.size() < limit) {
            last = Expiry.FIRST;
            nextScanTick = context.tick + Math.max(1, SCAN_INTERVAL_MILLIS / context.config.tickMillis());
        }
    }

    private boolean propose(Expiry expiry) {
        return pace.propose(new Transaction.DeleteExpired(new ZnodePath(expiry.path()), expiry.atMillis()));
    }
}
