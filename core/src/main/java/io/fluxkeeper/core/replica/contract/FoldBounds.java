package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.memory.MemoryBudgets;

/**
 * How much a replica keeps from its store at most. Rows that wait cost nothing when they change again.
 *
 * @param fewRows so few are told twice a second; more wait for ten seconds
 * @param rowsMax so many are told at once, since telling them holds up everything else
 * @param bytesMax likewise, of rows and change log
 * @param loggedBytesMax likewise, of their transactions: a start has those in its heap
 */
public record FoldBounds(int fewRows, int rowsMax, long bytesMax, long loggedBytesMax) {
    public static final FoldBounds DEFAULT = new FoldBounds(
            1_000, 32_768, 4 << 20, Math.min(32 << 20, MemoryBudgets.ofThisJvm().heap() / 16));
}
