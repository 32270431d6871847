package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.state.Draft;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * At the leader: looks now and then for containers that have had children and have none any more, and has them deleted.
 * What was proposed and not carried out, by this leader or the one before, comes up again with a later look.
 */
final class ContainerDesk implements Desk {
    /** Deletions proposed with each tick: what clients write comes first. */
    static final int DELETIONS_PER_TICK_MAX = 16;

    private static final String FROM_THE_FIRST = "";

    private final ReplicaContext context;
    private final LeaderDesk leaderDesk;

    /** When the last look began, or this peer began to lead. */
    private long lookedAtTick;

    /** How far the present look has come; null between looks. */
    private @Nullable String lookedAt;

    ContainerDesk(ReplicaContext context, LeaderDesk leaderDesk) {
        this.context = context;
        this.leaderDesk = leaderDesk;
    }

    @Override
    public void leaderFound() {
        lookedAtTick = context.tick;
        lookedAt = null;
    }

    @Override
    public void tick() {
        long interval = context.state.settings().containerCheckMillis();
        if (!context.isLeading() || interval == 0) {
            return;
        }
        if (lookedAt == null && (context.tick - lookedAtTick) * context.config.tickMillis() >= interval) {
            lookedAtTick = context.tick;
            lookedAt = FROM_THE_FIRST;
        }
        if (lookedAt != null && leaderDesk.isOpen(context.state) && context.broadcast.hasDiskReserve()) {
            lookedAt = deleteSome(lookedAt);
        }
    }

    /** @return where to go on with the next tick; null when there are no more */
    private @Nullable String deleteSome(String after) {
        String last = after;
        int left = DELETIONS_PER_TICK_MAX;
        for (String path : context.state.tree().leftContainers(after, DELETIONS_PER_TICK_MAX)) {
            if (!propose(context.state, path)) {
                return last; // no room now
            }
            last = path;
            left--;
        }
        return left == 0 ? last : null;
    }

    private boolean propose(StateMachine state, String path) {
        Znode container = state.tree().get(path);
        if (container == null) {
            return true;
        }
        Transaction.Origin origin = context.ownOrigin();
        Transaction.Body body = new Transaction.DeleteContainer(new ZnodePath(path), container.pzxid());
        return leaderDesk.propose(Draft.of(origin, body), context.nowMillis, state, context.effects) != null;
    }
}
