package io.fluxkeeper.core.protocol;

import org.jspecify.annotations.Nullable;

/**
 * What a client must know before it deletes or reverts.
 *
 * @param requestBytesMax the largest request that the connection accepts; null if there is no limit
 * @param undoableBytes the size of the largest delete that the undo log is sure to keep; null if it keeps any
 * @param diskFull whether a delete may shrink the undo log, to free disk space
 * @param usage null for a client that may not shorten the past
 */
public record UndoLimits(
        int semanticsVersion,
        @Nullable Integer requestBytesMax,
        @Nullable Long undoableBytes,
        boolean diskFull,
        @Nullable Usage usage) {
    /**
     * What the undo log holds now.
     *
     * @param bytes its size
     * @param roomBytes the size beyond which it drops a part of the past
     * @param defaultRoomBytes that size if {@code undoBytesMax} were 0
     * @param ageMillis a longer {@code undoMillis} than this erases nothing now
     */
    public record Usage(long bytes, long roomBytes, long defaultRoomBytes, long ageMillis) {}

    public UndoLimits(
            int semanticsVersion, @Nullable Integer requestBytesMax, @Nullable Long undoableBytes, boolean diskFull) {
        this(semanticsVersion, requestBytesMax, undoableBytes, diskFull, null);
    }
}
