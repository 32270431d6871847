package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.timeline.Bursts.Event;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.UndoRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the earlier deletions that may belong to the same accident. The records cannot tell a drain from a first attempt. */
final class Beginnings {

    private Beginnings() {}

    /**
     * Returns the earlier transaction with which a deletion may have begun; null if there is none.
     *
     * @param all the deletions in the subtree, newest first
     */
    static @Nullable Zxid earliest(Event deletion, List<Event> all) {
        Moment start = deletion.span().first();
        for (Event earlier : all.subList(all.indexOf(deletion) + 1, all.size())) {
            Bursts.Span span = earlier.span();
            if (span.root()) {
                break;
            }
            boolean nearby = start.timeMillis() - span.last().timeMillis() <= PastEvent.NEARBY_MILLIS;
            boolean sameSession =
                    earlier.writer() == deletion.writer() && earlier.writer() != UndoRecords.UNKNOWN_WRITER;
            if (span.missing() > 0 && span.first().zxid() < start.zxid() && (nearby || sameSession)) {
                start = span.first();
            }
        }
        return start.equals(deletion.span().first()) ? null : new Zxid(start.zxid());
    }
}
