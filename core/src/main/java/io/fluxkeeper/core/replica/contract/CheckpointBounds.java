package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.memory.MemoryBudgets;

/**
 * Checkpointing thresholds: how much a replica buffers before it flushes to the store. A buffered row can change again
 * at no extra cost.
 *
 * @param fewRows up to this many dirty rows are flushed twice a second; more wait for ten seconds
 * @param rowsMax this many dirty rows are flushed immediately, since a larger flush would block the replica
 * @param bytesMax the size of dirty rows and change log that triggers a flush
 * @param loggedBytesMax the size of unflushed transactions that triggers a flush; recovery holds them in the heap
 */
public record CheckpointBounds(int fewRows, int rowsMax, long bytesMax, long loggedBytesMax) {
    public static final CheckpointBounds DEFAULT = new CheckpointBounds(
            1_000, 32_768, 4 << 20, Math.min(32 << 20, MemoryBudgets.ofThisJvm().heap() / 16));
}
