package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.undo.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * Works out how much undo log this peer's disk can afford, and asks the leader to drop the rest. The <em>headroom</em> is the free space
 * above the level at which rejected writes resume. The log must leave a headroom of its own size, or of {@code journal.freeBytesMin}
 * if that is less, so it is empty before a write is rejected.
 *
 * <p>Towards the second amount, dropped blocks count as headroom until the store has returned their space. Otherwise each measurement in
 * between would drop more.
 */
public final class UndoDiskBudget implements ReplicaProcessor {
    /** A request frees this fraction more than necessary, because returning space costs a pass over the whole state. */
    private static final int SLACK_DIVISOR = 8;

    /** Drops are logged as long as this fraction of {@code journal.freeBytesMin} is free. */
    private static final int LAST_RESERVE_DIVISOR = 8;

    /**
     * During a shortage that no quorum shares, the log may still grow by this fraction of {@code journal.freeBytesMin}. Without that, the
     * next write would cost the oldest block.
     */
    private static final int GROWTH_DIVISOR = 4;

    private static final long NO_CEILING = -1;

    /** The first measurement that arrives after the store's report may have been taken before it. */
    private static final int MEASUREMENTS_AFTER_RECOVERY = 2;

    /** How long the disk counts as too small after it has cost the log a block. Drops come in steps, and the alert must span those. */
    static final int SHORT_MILLIS = 3_600_000;

    private final ReplicaContext context;
    private final UndoTrimmer trimmer;
    private final Runnable recoverSpace;

    private ReplicaInput.@Nullable FreeSpace disk;

    // Two readings of UndoLog.givenUpBytes: what the measured free space includes, and what the store was last asked to
    // return.
    private long recoveredBytes;
    private long requestedBytes;

    private boolean recovering;
    private int measurementsAwaited;
    private long shortUntilTick;
    private long ceiling = NO_CEILING;

    /**
     * @param recoverSpace makes the store return the space of all that has been dropped, and call {@link #onSpaceRecovered}
     */
    public UndoDiskBudget(ReplicaContext context, UndoTrimmer trimmer, Runnable recoverSpace) {
        this.context = context;
        this.trimmer = trimmer;
        this.recoverSpace = recoverSpace;
    }

    public void onMeasured(ReplicaInput.FreeSpace measured) {
        disk = measured;
        if (measurementsAwaited > 0 && --measurementsAwaited == 0) {
            recoveredBytes = requestedBytes;
            recovering = false;
        }
    }

    public void onSpaceRecovered() {
        measurementsAwaited = MEASUREMENTS_AFTER_RECOVERY;
    }

    @Override
    public void stateReplaced() {
        recoveredBytes = 0;
        requestedBytes = 0;
    }

    @Override
    public void tick() {
        ReplicaInput.FreeSpace measured = disk;
        if (measured == null || context.loadingSnapshot) {
            return;
        }
        long minimum = measured.bytesMin();
        long headroom = measured.bytes() - minimum - minimum / 4;
        UndoLog log = context.state.undo();
        // A delete moves its weight from the tree to the log. It stays there if the older past can make up for the
        // missing headroom.
        boolean affordsAnyDelete = headroom >= minimum || log.weight() + headroom >= minimum + minimum / SLACK_DIVISOR;
        context.affordableDeleteBytes = affordsAnyDelete ? null : Math.max(0, headroom - headroom / SLACK_DIVISOR);
        if (headroom >= minimum) {
            ceiling = NO_CEILING;
            return;
        }
        long pendingBytes = log.givenUpBytes() - recoveredBytes;
        if (pendingBytes > 0 && !recovering && canLogDrops(measured)) {
            recovering = true;
            requestedBytes = log.givenUpBytes();
            recoverSpace.run();
        }
        long leavingMinimum = log.weight() + headroom + pendingBytes - minimum;
        long affordable = Math.max(0, Math.max(leavingMinimum, headroom));
        if (log.weight() > affordable || pendingBytes > 0) {
            shortUntilTick = context.tick + context.ticksOf(SHORT_MILLIS);
        }
        if (log.weight() > affordable && log.canGiveUp()) {
            ceiling = ceiling == NO_CEILING ? log.weight() + minimum / GROWTH_DIVISOR : ceiling;
            trimmer.request(affordable - Math.min(affordable, minimum) / SLACK_DIVISOR, ceiling);
        }
    }

    private static boolean canLogDrops(ReplicaInput.FreeSpace measured) {
        return measured.bytes() >= measured.bytesMin() / LAST_RESERVE_DIVISOR;
    }

    /** The level by which consensus acts. A peer that accepted no entries could not drop the past, so it goes on while there is some. */
    public DiskSpaceLevel effectiveLevel(DiskSpaceLevel measured) {
        return measured == DiskSpaceLevel.NONE
                        && disk != null
                        && canLogDrops(disk)
                        && !context.loadingSnapshot
                        && context.state.undo().canGiveUp()
                ? DiskSpaceLevel.LOW
                : measured;
    }

    /** Whether this peer's disk has recently been too small for the undo log. */
    public boolean isShort() {
        return context.tick < shortUntilTick;
    }
}
