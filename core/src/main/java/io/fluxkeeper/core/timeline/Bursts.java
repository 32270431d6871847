package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.UndoRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Groups transactions into the events of a timeline. An event has one writer, and ends with a pause or with the delete of the
 * root. {@link Routines} splits it further, and {@link Beginnings} finds the splits that may be wrong.
 */
final class Bursts {
    static final long PAUSE_MILLIS = 5_000;

    /** A recursive delete waits for a new leader, so that pause may be longer. */
    private static final long ELECTION_MILLIS = 60_000;

    /** Beyond this many spans, the older half is merged or dropped. */
    private static final int SPANS_MAX = 16_384;

    /** A transaction with this many records is no routine. */
    private static final int BULK = 100;

    /** Nor is one that large values have filled. */
    private static final long BULK_BYTES = 4 << 20;

    private static final Comparator<Span> BY_END = Comparator.comparingLong(span -> span.last.zxid());

    private final TreeMap<Key, Span> spans =
            new TreeMap<>(Comparator.comparingInt(Key::writer).thenComparingLong(Key::zxid));

    private record Key(int writer, long zxid) {}

    /** @param writer unknown also for a series of commands that each have their own session */
    record Event(Span span, int writer) {}

    /** The newest transaction that did not fit; null if all did. */
    @Nullable Moment dropped;

    /**
     * The records of one or more adjacent transactions.
     *
     * @param directories whether a deleted znode has ever had children
     * @param reaped whether all are deletes of empty containers, which follow the delete of their children after a while
     * @param dataBytes the size of the deleted values
     * @param parent the hash of the parent of the last deleted path
     * @param created the zxid that created the oldest deleted znode, if all were short-lived leaves; otherwise 0
     */
    record Span(
            Moment first,
            Moment last,
            int count,
            int missing,
            boolean root,
            boolean directories,
            boolean reaped,
            long dataBytes,
            int parent,
            long created,
            int writer) {
        static Span change(Moment at) {
            return new Span(at, at, 1, 0, false, false, false, 0, 0, 0, UndoRecords.UNKNOWN_WRITER);
        }

        /** What to add to this delete once a later one of its path is known, which accounts for the missing znode. */
        Span superseded() {
            return new Span(first, last, 0, -missing, root, directories, reaped, 0, parent, created, writer);
        }

        Span plus(Span later) {
            return new Span(
                    first,
                    Moment.later(last, later.last),
                    count + later.count,
                    missing + later.missing,
                    root || later.root,
                    directories || later.directories,
                    reaped && later.reaped,
                    dataBytes + later.dataBytes,
                    later.parent,
                    Math.min(created, later.created),
                    writer);
        }

        private Key key() {
            return new Key(writer, first.zxid());
        }

        /** The size of the transaction. Only small ones are merged. */
        int size() {
            return first.equals(last) ? count : 1;
        }

        boolean isBulk() {
            return size() >= BULK || size() > 1 && (root || dataBytes >= BULK_BYTES);
        }

        long millisUntil(Span later) {
            return later.first.timeMillis() - last.timeMillis();
        }

        boolean isContinuedBy(Span later) {
            boolean sameLeader = new Zxid(last.zxid()).epoch() == new Zxid(later.first.zxid()).epoch();
            return !root && millisUntil(later) <= (sameLeader ? PAUSE_MILLIS : ELECTION_MILLIS);
        }
    }

    /** Adds one record, in any order. */
    void add(Span record) {
        long zxid = record.first.zxid();
        if (dropped != null && zxid <= dropped.zxid()) {
            return;
        }
        Map.Entry<Key, Span> floor = spans.floorEntry(record.key());
        boolean inside = floor != null
                && floor.getKey().writer == record.writer
                && floor.getValue().last.zxid() >= zxid;
        spans.merge(inside ? floor.getKey() : record.key(), record, Span::plus);
        if (spans.size() > SPANS_MAX) {
            compact();
        }
    }

    private List<Span> oldest(int count) {
        return spans.values().stream().sorted(BY_END).limit(count).toList();
    }

    private void compact() {
        Map<Integer, Span> open = new HashMap<>();
        for (Span span : oldest(SPANS_MAX / 2)) {
            Span before = open.put(span.writer, span);
            if (before != null && before.isContinuedBy(span) && !before.isBulk() && !span.isBulk()) {
                Span both = before.plus(span);
                spans.remove(span.key());
                spans.put(both.key(), both);
                open.put(span.writer, both);
            }
            if (span.root) {
                open.clear();
            }
        }
        for (Span span : oldest(Math.max(0, spans.size() - SPANS_MAX * 3 / 4))) {
            spans.remove(span.key());
            dropped = span.last;
        }
    }

    /** Returns the events by their ends, newest first. */
    List<Event> events() {
        Map<Integer, Integer> transactions = new HashMap<>();
        spans.values()
                .forEach(span ->
                        transactions.merge(span.writer, span.first.equals(span.last) ? 1 : span.count, Integer::sum));
        List<Event> events = new ArrayList<>();
        Map<Integer, List<Span>> open = new HashMap<>();
        for (Span span : oldest(spans.size())) {
            // A shell loop has a new session for each delete.
            int writer = span.isBulk() || transactions.getOrDefault(span.writer, 0) > 1
                    ? span.writer
                    : UndoRecords.UNKNOWN_WRITER;
            List<Span> burst = open.computeIfAbsent(writer, first -> new ArrayList<>());
            if (!burst.isEmpty() && !burst.get(burst.size() - 1).isContinuedBy(span)) {
                split(writer, burst, events);
                burst.clear();
            }
            burst.add(span);
            if (span.root) {
                open.forEach((each, ended) -> split(each, ended, events));
                open.clear();
            }
        }
        open.forEach((writer, burst) -> split(writer, burst, events));
        events.sort(Comparator.comparing(Event::span, BY_END.reversed()));
        return withReapedContainers(events);
    }

    private static void split(int writer, List<Span> burst, List<Event> events) {
        for (int end = burst.size(); end > 0; ) {
            int from = Routines.startOfLastEvent(burst.subList(0, end));
            events.add(new Event(
                    burst.subList(from, end).stream().reduce(Span::plus).orElseThrow(), writer));
            end = from;
        }
    }

    private static List<Event> withReapedContainers(List<Event> newestFirst) {
        List<Event> events = new ArrayList<>();
        for (Event event : newestFirst) {
            Span later = events.isEmpty() ? null : events.get(events.size() - 1).span;
            if (later != null && later.reaped && !event.span.root && event.span.first.zxid() < later.first.zxid()) {
                events.set(events.size() - 1, new Event(event.span.plus(later), event.writer));
            } else {
                events.add(event);
            }
        }
        return events;
    }
}
