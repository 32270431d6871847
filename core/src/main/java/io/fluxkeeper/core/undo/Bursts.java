package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Groups transactions into the events of a timeline. A pause ends an event. {@link Routines} tells an accident from
 * the routine deletes around it.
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

    private final TreeMap<Long, Span> spans = new TreeMap<>();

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
            long created) {
        static Span change(Moment at) {
            return new Span(at, at, 1, 0, false, false, false, 0, 0, 0);
        }

        /** What to add to this delete once a later one of its path is known, which accounts for the missing znode. */
        Span superseded() {
            return new Span(first, last, 0, -missing, root, directories, reaped, 0, parent, created);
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
                    Math.min(created, later.created));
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
                int from = start + Routines.startOfLastEvent(all.subList(start, end));
                Span event = all.subList(from, end).stream().reduce(Span::plus).orElseThrow();
                boolean emptied = !event.root && !events.isEmpty() && events.get(events.size() - 1).reaped;
                events.add(emptied ? event.plus(events.remove(events.size() - 1)) : event);
                end = from;
            }
        }
        return events;
    }
}
