package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, periodically scans for container znodes that have lost their last child, and proposes their deletion.
 * If a proposal is lost, for example in a leader change, a later scan finds the container again.
 */
public final class ContainerReaper implements ReplicaProcessor {

    private static final String SCAN_START = "";

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private final DeletionPace pace;

    /**
     * The tick at which the last scan started. Before the first scan, it is the tick at which this peer became leader.
     */
    private long scanStartTick;

    /** The last path that the current scan has handled; null between scans. */
    private @Nullable String scanPosition;

    public ContainerReaper(ReplicaContext context, LeaderSequencer sequencer) {
        this.context = context;
        this.sequencer = sequencer;
        this.pace = new DeletionPace(context, sequencer);
    }

    @Override
    public void leaderFound() {
        scanStartTick = context.tick;
        scanPosition = null;
    }

    @Override
    public void tick() {
        long interval = context.state.settings().containerCheckMillis();
        if (!context.isLeading() || interval == 0) {
            return;
        }
        if (scanPosition == null && (context.tick - scanStartTick) * context.config.tickMillis() >= interval) {
            scanStartTick = context.tick;
            scanPosition = SCAN_START;
        }
        if (scanPosition != null && sequencer.isOpen(context.state) && context.broadcast.hasDiskReserve()) {
            scanPosition = proposeDeletions(scanPosition);
        }
    }

    /**
     * Proposes the next batch of deletions.
     *
     * @return the path after which to resume on the next tick; null when the scan is complete
     */
    private @Nullable String proposeDeletions(String after) {
        String last = after;
        int left = pace.nextTick();
        for (String path : context.state.tree().emptiedContainers(after, left)) {
            if (!propose(context.state, path)) {
                return last; // the leader cannot accept more proposals now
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
        return pace.propose(new Transaction.DeleteContainer(new ZnodePath(path), container.pzxid()));
    }
}
