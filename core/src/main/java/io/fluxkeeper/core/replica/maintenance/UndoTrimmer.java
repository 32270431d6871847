package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.sequencer.FeatureVersionGate;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.List;

/**
 * Shrinks the undo log to what the voters' disks can afford, by dropping its oldest blocks. It uses only transactions of
 * {@link SemanticsVersion#UNDO}. A peer repeats its request until it is met, so a new leader needs to inherit nothing.
 */
public final class UndoTrimmer implements ReplicaProcessor {
    private static final int DROPS_PER_TICK_MAX = 256;

    /** An older release cannot say what it affords. While writes are rejected, the log then loses this fraction in each interval. */
    private static final int BLIND_DIVISOR = 4;

    private static final int BLIND_INTERVAL_MILLIS = 12_000;

    private static final long NO_REQUEST = Long.MAX_VALUE;

    private final ReplicaContext context;
    private final SpaceReclaimer reclaimer;
    private final FeatureVersionGate versions;

    private long weightMax = NO_REQUEST;
    private Zxid lastProposed = Zxid.ZERO;
    private long blindDueTick;

    public UndoTrimmer(ReplicaContext context, SpaceReclaimer reclaimer, FeatureVersionGate versions) {
        this.context = context;
        this.reclaimer = reclaimer;
        this.versions = versions;
    }

    /** Passes this peer's request to the leader, which may be this peer. */
    public void request(long bytesMax) {
        if (context.isLeading()) {
            weightMax = Math.min(weightMax, bytesMax);
        } else if (context.isFollowing()
                && versions.supports(context.status.leader(), SemanticsVersion.UNDO_DISK_BUDGET)) {
            context.sendToLeader(new ReplicaMessage.UndoBudget(context.status.epoch(), bytesMax));
        }
    }

    /** On the leader: handles a follower's request. No write waits for an observer's disk, so it costs no past. */
    public void onRequest(PeerId from, long bytesMax) {
        if (context.broadcast.voterSetsInUse().stream()
                .anyMatch(set -> set.peers().contains(from))) {
            request(bytesMax);
        }
    }

    @Override
    public void leaderLost() {
        weightMax = NO_REQUEST;
        lastProposed = Zxid.ZERO;
    }

    @Override
    public void tick() {
        if (!context.isLeading() || lastProposed.isAfter(context.state.applied())) {
            return;
        }
        UndoLog log = context.state.undo();
        if (!context.broadcast.hasDiskSpace()
                && context.tick >= blindDueTick
                && versions.hasPeerBefore(SemanticsVersion.UNDO_DISK_BUDGET)) {
            blindDueTick = context.tick + context.ticksOf(BLIND_INTERVAL_MILLIS);
            request(log.weight() - log.weight() / BLIND_DIVISOR);
        }
        if (log.weight() > weightMax && log.canGiveUp() && proposeDrops(log)) {
            return;
        }
        weightMax = NO_REQUEST;
    }

    /** Returns whether to continue once these drops are applied. */
    private boolean proposeDrops(UndoLog log) {
        List<String> oldest = log.oldestBlocks(log.weight() - weightMax, DROPS_PER_TICK_MAX);
        if (oldest.isEmpty()) {
            propose(new Transaction.ShrinkUndoLog()); // the records that are in no block yet
        }
        for (String key : oldest) {
            if (!propose(new Transaction.ReplaceUndoBlock(key, null))) {
                return false;
            }
        }
        return oldest.size() == DROPS_PER_TICK_MAX;
    }

    private boolean propose(Transaction.Body drop) {
        boolean proposed = reclaimer.propose(drop);
        lastProposed = proposed ? context.broadcast.lastLogged() : lastProposed;
        return proposed;
    }
}
