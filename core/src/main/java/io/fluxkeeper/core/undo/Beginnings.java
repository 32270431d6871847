package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.undo.Bursts.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the earlier deletions that may belong to the same accident. A pause or a change of pace never proves that they do not. */
final class Beginnings {
    private static final long NEARBY_MILLIS = 600_000;

    private Beginnings() {}

    /**
     * Returns the earlier transaction with which a deletion may have begun; null if there is none.
     *
     * @param all the deletions in the subtree, newest first
     */
    static @Nullable Zxid earliest(Event deletion, List<Event> all, String top) {
        Moment start = deletion.span().first();
        for (Event earlier : all.subList(all.indexOf(deletion) + 1, all.size())) {
            Bursts.Span span = earlier.span();
            if (span.root()) {
                break;
            }
            boolean nearby = start.timeMillis() - span.last().timeMillis() <= NEARBY_MILLIS;
            if (span.missing() > 0 && span.first().zxid() < start.zxid() && mayBegin(earlier, deletion, nearby, top)) {
                start = span.first();
            }
        }
        return start.equals(deletion.span().first()) ? null : new Zxid(start.zxid());
    }

    private static boolean mayBegin(Event earlier, Event deletion, boolean nearby, String top) {
        // A recursive delete in batches does not begin with small transactions.
        if (deletion.bulk() && !earlier.bulk() && deletion.batch() >= 2 * earlier.batch()) {
            return false;
        }
        if (earlier.writer() == UndoRecords.UNKNOWN_WRITER || deletion.writer() == UndoRecords.UNKNOWN_WRITER) {
            return nearby;
        }
        // Another session may be an interrupted first attempt, unless it has only drained a directory further down.
        return earlier.writer() == deletion.writer()
                || nearby
                        && (earlier.bulk()
                                || earlier.span().directories()
                                || earlier.span().parent() == top.hashCode());
    }
}
