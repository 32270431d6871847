package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import java.util.function.LongSupplier;

/** Tracks the memory retained by an unread snapshot that is larger than the whole response budget. */
final class OversizedSnapshot {
    /** Measuring visits every page and ACL of the snapshot, so it is not done on every tick. */
    private static final int MEASURE_INTERVAL_MILLIS = 1_000;

    final long connection;
    private final ReplicaContext context;
    private final LongSupplier retainedBytes;
    private long measuredTick;

    /** The tree's copied-on-write bytes that are known not to be retained by this snapshot. */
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
