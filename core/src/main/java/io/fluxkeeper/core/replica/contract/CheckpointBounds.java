package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.memory.MemoryBudgets;

/**
 * Checkpointing thresholds: how much a replica buffers before it flushes to the store. Buffering saves work, because a
 * row that changes several times between two flushes is written only once.
 *
 * @param fewRows the number of dirty rows up to which the replica flushes twice a second. With more dirty rows, it
 *     flushes every ten seconds
 * @param rowsMax the number of dirty rows that triggers a flush, since a larger flush would block the replica
 * @param bytesMax the size of dirty rows and change log that triggers a flush
 * @param loggedBytesMax the size of unflushed transactions that triggers a flush. After a crash, recovery must hold all
 *     of these transactions in the heap
 */
public record CheckpointBounds(int fewRows, int rowsMax, long bytesMax, long loggedBytesMax) {
    public static final CheckpointBounds DEFAULT = new CheckpointBounds(
            1_000, 32_768, 4 << 20, Math.min(32 << 20, MemoryBudgets.ofThisJvm().heap() / 16));
}
