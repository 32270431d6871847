package io.fluxkeeper.core.journal;

/**
 * The first record of every segment: the hard state, and the batch that the segment continues from. Every startup
 * begins a new segment, so this record also persists the outcome of recovery.
 *
 * @param previousNumber the number of the previous valid batch. Any batches between that batch and this one are
 *     obsolete
 * @param reset whether all earlier entries are discarded, so that the log restarts at {@code state.last()}
 * @param state the hard state before this batch
 */
record SegmentStart(long previousNumber, boolean reset, HardState state) {}
