package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.undo.Moment;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the earlier deletions that may belong to the same accident. The records cannot tell a drain from a first attempt. */
final class Beginnings {
    /** Bounds the reply, and the choices that a user has to read. */
    private static final int OTHER_STARTS_MAX = 10;

    private Beginnings() {}

    /**
     * Returns the starts with which a path would get a different znode, latest first; null if there are none. The records cannot tell a
     * setting that a default has replaced from an old deployment, whether it was deleted during the deletion or shortly before.
     */
    static @Nullable List<Zxid> otherStarts(Event deletion, List<Event> all, Incarnations incarnations) {
        Span own = deletion.span();
        long first = own.first().zxid();
        long last = own.last().zxid();
        Stream<Long> earlier = all.stream()
                .filter(other -> !other.steady())
                .map(Event::span)
                .filter(span -> span.first().zxid() < first
                        && own.first().timeMillis() - span.last().timeMillis() <= PastEvent.NEARBY_MILLIS
                        && own.sharesPathsWith(span)
                        && incarnations.differ(span, first, last))
                .map(span -> span.first().zxid());
        List<Zxid> starts = Stream.concat(
                        incarnations.lastReplaced(first, last).map(zxid -> zxid + 1).stream(), earlier)
                .limit(OTHER_STARTS_MAX)
                .map(Zxid::new)
                .toList();
        return starts.isEmpty() ? null : starts;
    }

    /**
     * Returns the earlier transaction with which a deletion may have begun; null if there is none. An earlier deletion matters if the
     * root was not deleted since, and its znodes are still missing. So does the possible start of the same recursive delete, if it removed
     * a znode whose path would otherwise be left with a different one.
     *
     * @param all the deletions in the subtree, newest first
     * @param incarnations the znodes that they have deleted
     * @param atOwnPath whether the deletion would be undone at its own path, so that those elsewhere do not matter
     */
    static @Nullable Zxid earliest(Event deletion, List<Event> all, Incarnations incarnations, boolean atOwnPath) {
        Span own = deletion.span();
        Moment start = own.first();
        for (Event earlier : all.subList(all.indexOf(deletion) + 1, all.size())) {
            Span span = earlier.span();
            if (span.root()) {
                break;
            }
            boolean nearby = start.timeMillis() - span.last().timeMillis() <= PastEvent.NEARBY_MILLIS;
            boolean sameSession = own.writer().hasSession()
                    && span.writer().hash() == own.writer().hash();
            boolean sameCommand = nearby && !earlier.steady() && own.sharesPathsWith(span) && own.mayFinish(span);
            if (span.first().zxid() < start.zxid()
                    && (nearby || sameSession)
                    && (!atOwnPath || own.sharesPathsWith(span))
                    && (span.missing() > 0
                            || sameCommand
                                    && incarnations.differ(
                                            span, start.zxid(), own.last().zxid()))) {
                start = span.first();
            }
        }
        return start.equals(own.first()) ? null : new Zxid(start.zxid());
    }
}
