package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import java.util.function.LongSupplier;

/**
 * Tracks the memory that a subtree snapshot retains until the client has read the response. Used only for snapshots
 * that are larger than the whole response budget.
 */
final class OversizedSnapshot {
    /**
     * The interval between regular measurements of the retained memory. A measurement visits every page and ACL of the
     * snapshot, which is too slow to do on every tick.
     */
    private static final int MEASURE_INTERVAL_MILLIS = 1_000;

    final long connection;
    private final ReplicaContext context;
    private final LongSupplier retainedBytes;
    private long measuredTick;

    /** The bytes that the tree has copied on write for other subtree snapshots, as of the last measurement. */
    private long copiedForOthers;

    OversizedSnapshot(ReplicaContext context, long connection, LongSupplier retainedBytes) {
        this.context = context;
        this.connection = connection;
        this.retainedBytes = retainedBytes;
        this.measuredTick = context.tick;
        this.copiedForOthers = context.state.tree().copiedOnWriteBytes();
    }

    boolean retainsMoreThan(long limit) {
        long copied = context.state.tree().copiedOnWriteBytes();
        boolean due = (context.tick - measuredTick) * context.config.tickMillis() >= MEASURE_INTERVAL_MILLIS;
        if (!due && copied - copiedForOthers <= limit) {
            return false;
        }
        long retained = retainedBytes.getAsLong();
        measuredTick = context.tick;
        copiedForOthers = copied - retained;
        return retained > limit;
    }
}
