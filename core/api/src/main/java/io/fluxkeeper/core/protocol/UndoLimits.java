package io.fluxkeeper.core.protocol;

import org.jspecify.annotations.Nullable;

/**
 * What a client must know before it deletes or reverts.
 *
 * @param requestBytesMax the largest request that the connection accepts; null if there is no limit
 * @param undoableBytes the size of the largest delete that the undo log is sure to keep; null if it keeps any
 * @param diskFull whether a delete may shrink the undo log, to free disk space
 */
public record UndoLimits(
        int semanticsVersion,
        @Nullable Integer requestBytesMax,
        @Nullable Long undoableBytes,
        boolean diskFull) {}
