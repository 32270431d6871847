package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;

/**
 * No write is refused for lack of space, and no voter that writes depend on runs short of it, while the undo log holds something that could
 * go. Writes depend on the leader and on any quorum. Another voter's shortage refuses no write, so it must not cost the past.
 */
public final class PastGivesWay {
    public static final String NAME = "the past gives way";

    /** No transaction can drop the newest records below this fraction of the log's limit. */
    private static final int REMAINDER_DIVISOR = 128;

    private final long remainderBytes;
    private long excusedUntilTick;

    /** @param inFlightBytes what the writes add to the log during the round trip of a drop */
    public PastGivesWay(long undoBytesMax, long inFlightBytes) {
        remainderBytes = undoBytesMax / REMAINDER_DIVISOR + inFlightBytes;
    }

    /**
     * Another program has taken the space in one step, or a crash has made writes depend on a disk that was already short. Nothing can
     * return space in no time, so refusals are right until that tick.
     */
    public void filledAtOnce(long recoveredByTick) {
        excusedUntilTick = recoveredByTick;
    }

    public void refused(long undoBytes, long tick) {
        check("a write was refused", undoBytes, tick);
    }

    public void shortOfSpace(PeerId voter, long undoBytes, long tick) {
        check(voter + " is short of space", undoBytes, tick);
    }

    private void check(String what, long undoBytes, long tick) {
        if (undoBytes > remainderBytes && tick >= excusedUntilTick) {
            throw new Violation(NAME, "%s, although the undo log holds %s bytes", what, undoBytes);
        }
    }
}
