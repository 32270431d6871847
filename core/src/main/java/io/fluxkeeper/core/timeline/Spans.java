package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.undo.Moment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A bounded set of spans, at first one for each transaction and directory. */
final class Spans {
    private static final int SIZE_MAX = 16_384;

    /** Leaves room, so that many records are added before the next compaction. */
    private static final int COMPACTED_MAX = SIZE_MAX * 3 / 4;

    private final TimelineQuery query;
    private final Map<Key, Span> spans = new LinkedHashMap<>();

    /** The newest transaction that did not fit; null if all did. */
    @Nullable Moment dropped;

    private record Key(long zxid, @Nullable String directory) {
        static Key of(Span span) {
            return new Key(span.first().zxid(), span.directory());
        }
    }

    Spans(TimelineQuery query) {
        this.query = query;
    }

    /** Adds a span, in any order. The caller must {@link #compact} a set that {@link #isFull}. */
    void add(Span span) {
        if (dropped == null || span.last().zxid() > dropped.zxid()) {
            spans.merge(Key.of(span), span, Span::plus);
        }
    }

    void remove(Span span) {
        spans.remove(Key.of(span));
    }

    Collection<Span> all() {
        return spans.values();
    }

    boolean isFull() {
        return spans.size() > SIZE_MAX;
    }

    /** Makes room, by the first steps that suffice. Each loses more than the one before. */
    void compact() {
        mergeRuns((before, span) ->
                Objects.equals(before.directory(), span.directory()) && Habit.secondOf(before) == Habit.secondOf(span));
        mergeRuns((before, span) -> true);
        Long toMillis = query.toMillis();
        if (toMillis != null && spans.size() > COMPACTED_MAX) {
            spans.values().removeIf(span -> span.first().timeMillis() - PastEvent.NEARBY_MILLIS > toMillis);
        }
        if (spans.size() > COMPACTED_MAX) {
            List<Span> byEnd = new ArrayList<>(spans.values());
            byEnd.sort(Comparator.comparingLong(span -> span.last().zxid()));
            for (Span span : byEnd.subList(0, spans.size() - COMPACTED_MAX)) {
                remove(span);
                dropped = span.last();
            }
        }
    }

    /** Merges the neighbours that {@link Bursts} would not split, if they pass the test. */
    private void mergeRuns(BiPredicate<Span, Span> alike) {
        if (spans.size() <= COMPACTED_MAX) {
            return;
        }
        List<Span> sorted = new ArrayList<>(spans.values());
        sorted.sort(Span.BY_START);
        spans.clear();
        Map<Writer, Span> open = new LinkedHashMap<>();
        for (Span span : sorted) {
            Span before = open.put(span.writer(), span);
            if (before != null
                    && before.isContinuedBy(span)
                    && (before.isBulk() == span.isBulk() || before.first().equals(span.last()))
                    && alike.test(before, span)) {
                open.put(span.writer(), before.plus(span));
            } else if (before != null) {
                add(before);
            }
            if (span.root()) {
                open.values().forEach(this::add);
                open.clear();
            }
        }
        open.values().forEach(this::add);
    }
}
