package io.fluxkeeper.core.timeline;

import java.util.Comparator;

/** One row of a timeline. */
record Event(Span span, boolean steady) {
    static final Comparator<Event> NEWEST_FIRST =
            Comparator.comparingLong(event -> -event.span.last().zxid());
}
