package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.state.Draft;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.ZnodeTree.Expiry;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * At the leader: has znodes deleted whose time to live is over. It looks once a second; what was proposed and not carried out
 * comes up again with the next look.
 */
final class ExpiryDesk implements Desk {
    /** Deletions proposed with each tick: what clients write comes first. */
    static final int DELETIONS_PER_TICK_MAX = 16;

    private static final int LOOK_MILLIS = 1_000;

    private final ReplicaContext context;
    private final LeaderDesk leaderDesk;
    private long nextLookTick;

    /** How far the present look has come. */
    private Expiry last = Expiry.FIRST;

    ExpiryDesk(ReplicaContext context, LeaderDesk leaderDesk) {
        this.context = context;
        this.leaderDesk = leaderDesk;
    }

    @Override
    public void tick() {
        if (context.tick < nextLookTick
                || !context.isLeading()
                || !leaderDesk.isOpen(context.state)
                || !context.broadcast.hasDiskReserve()) {
            return;
        }
        List<Expiry> expired = context.state.tree().expired(context.nowMillis, last, DELETIONS_PER_TICK_MAX);
        for (Expiry expiry : expired) {
            if (!propose(expiry)) {
                return; // no room now
            }
            last = expiry;
        }
        if (expired.size() < DELETIONS_PER_TICK_MAX) {
            last = Expiry.FIRST;
            nextLookTick = context.tick + Math.max(1, LOOK_MILLIS / context.config.tickMillis());
        }
    }

    private boolean propose(Expiry expiry) {
        Transaction.Origin origin = context.ownOrigin();
        Transaction.Body body = new Transaction.DeleteExpired(new ZnodePath(expiry.path()), expiry.atMillis());
        return leaderDesk.propose(Draft.of(origin, body), context.nowMillis, context.state, context.effects) != null;
    }
}
