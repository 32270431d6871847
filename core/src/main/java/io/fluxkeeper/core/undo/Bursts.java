package io.fluxkeeper.core.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Groups transactions into the events of a timeline. A pause ends an event. A recursive delete is also told apart from the routine
 * deletes around it, such as those of a draining queue: it either takes large transactions, or is much faster.
 */
final class Bursts {
    static final long PAUSE_MILLIS = 5_000;

    /** Beyond this many spans, the older half is merged or dropped. */
    private static final int SPANS_MAX = 16_384;

    /** A transaction with this many records is no routine. */
    private static final int BULK = 100;

    // Routine consists of at least this many transactions, which are this far apart, and this many times slower than
    // the rest.
    private static final int ROUTINE_MIN = 5;
    private static final long ROUTINE_MILLIS = 20;
    private static final int ROUTINE_SLOWDOWN = 5;

    private final TreeMap<Long, Span> spans = new TreeMap<>();

    /** The newest transaction that did not fit; null if all did. */
    @Nullable Moment dropped;

    /**
     * The records of one or more adjacent transactions.
     *
     * @param directories whether a deleted znode has ever had children
     * @param reaped whether all are deletes of empty containers, which follow the delete of their children after a while
     */
    record Span(Moment first, Moment last, int count, int missing, boolean root, boolean directories, boolean reaped) {
        static Span change(Moment at) {
            return new Span(at, at, 1, 0, false, false, false);
        }

        Span plus(Span later) {
            return new Span(
                    first,
                    Moment.later(last, later.last),
                    count + later.count,
                    missing + later.missing,
                    root || later.root,
                    directories || later.directories,
                    reaped && later.reaped);
        }

        /** The size of the transaction. Only small ones are merged. */
        int size() {
            return first.equals(last) ? count : 1;
        }

        boolean isBulk() {
            return size() >= BULK || root && size() > 1;
        }

        long millisUntil(Span later) {
            return later.first.timeMillis() - last.timeMillis();
        }

        boolean isContinuedBy(Span later) {
            return !root && millisUntil(later) <= PAUSE_MILLIS;
        }
    }

    /** Adds one record, in any order. */
    void add(Span record) {
        long zxid = record.first.zxid();
        if (dropped != null && zxid <= dropped.zxid()) {
            return;
        }
        Map.Entry<Long, Span> floor = spans.floorEntry(zxid);
        spans.merge(floor != null && floor.getValue().last.zxid() >= zxid ? floor.getKey() : zxid, record, Span::plus);
        if (spans.size() > SPANS_MAX) {
            compact();
        }
    }

    private void compact() {
        Span open = null;
        for (Span span : spans.values().stream().limit(SPANS_MAX / 2).toList()) {
            if (open != null && open.isContinuedBy(span) && !open.isBulk() && !span.isBulk()) {
                open = open.plus(span);
                spans.remove(span.first.zxid());
                spans.put(open.first.zxid(), open);
            } else {
                open = span;
            }
        }
        while (spans.size() > SPANS_MAX * 3 / 4) {
            dropped = spans.pollFirstEntry().getValue().last;
        }
    }

    /** Returns the events, newest first. */
    List<Span> events() {
        List<Span> all = new ArrayList<>(spans.values());
        List<Span> events = new ArrayList<>();
        int end = all.size();
        for (int start = end - 1; start >= 0; start--) {
            if (start > 0 && all.get(start - 1).isContinuedBy(all.get(start))) {
                continue;
            }
            while (end > start) {
                int from = start + startOfLastEvent(all.subList(start, end));
                Span event = all.subList(from, end).stream().reduce(Span::plus).orElseThrow();
                boolean emptied = !event.root && !events.isEmpty() && events.get(events.size() - 1).reaped;
                events.add(emptied ? event.plus(events.remove(events.size() - 1)) : event);
                end = from;
            }
        }
        return events;
    }

    private static int startOfLastEvent(List<Span> burst) {
        int last = burst.size() - 1;
        Span end = burst.get(last);
        int start = last;
        while (start >= 0 && !burst.get(start).isBulk()) {
            start--;
        }
        if (start < 0) {
            return endOfRoutine(burst);
        }
        // The transaction after the last full one has the remainder.
        if (last - start > ROUTINE_MIN && isLeavesOnly(burst.subList(start + 2, last + 1))) {
            return start + 2;
        }
        for (int i = start - 1; i >= 0 && burst.get(i).isContinuedBy(burst.get(start)); i--) {
            Span span = burst.get(i);
            if (span.isBulk()
                    || span.size() > 1 && 2 * span.size() >= burst.get(start).size()) {
                start = i;
            }
        }
        return end.root && end.isBulk()
                        || start >= ROUTINE_MIN && isLeavesOnly(burst.subList(start - ROUTINE_MIN, start))
                ? start
                : 0;
    }

    private static boolean isLeavesOnly(List<Span> spans) {
        return spans.stream().noneMatch(span -> span.directories || span.root);
    }

    /** Returns the number of slow transactions before a fast run; 0 if the burst has one pace. */
    private static int endOfRoutine(List<Span> burst) {
        int last = burst.size() - 1;
        if (last < 2 * ROUTINE_MIN) {
            return 0;
        }
        long pace = burst.get(last - ROUTINE_MIN).millisUntil(burst.get(last)) / ROUTINE_MIN;
        long slow = Math.max(ROUTINE_MILLIS, ROUTINE_SLOWDOWN * pace);
        int count = 0;
        while (count < last && burst.get(count).millisUntil(burst.get(count + 1)) > slow) {
            count++;
        }
        return count >= ROUTINE_MIN && count <= last - ROUTINE_MIN ? count : 0;
    }
}
