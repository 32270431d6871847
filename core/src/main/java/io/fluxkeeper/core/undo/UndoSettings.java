package io.fluxkeeper.core.undo;

/** Judges a change of the undo log's settings before it is made. */
public final class UndoSettings {
    private UndoSettings() {}

    /** Whether these values would give the log less time or less room than it has now. */
    public static boolean wouldShorten(UndoLog log, long keptMillis, long bytesMax) {
        Room room = log.room;
        long roomAfter = bytesMax == 0 ? room.defaultBytes() : bytesMax;
        return keptMillis < log.retentionMillis()
                || bytesMax != room.limit && roomAfter < Math.max(room.bytesMax(), log.weight());
    }
}
