package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.undo.UndoRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Groups transactions into events. An event ends with a change of session, with a pause, where bulk transactions begin or end, and with
 * the delete of the root. It is also split after its last delete whose path was deleted again, unless it ends as a recursive delete does.
 * {@link Beginnings} finds the splits that may be wrong.
 */
final class Bursts {
    /** A session that has worked with such pauses, and then goes on without them, has begun something else. */
    private static final long SHORT_PAUSE_MILLIS = 100;

    private final boolean deletes;
    private final boolean steady;
    private final List<Event> events = new ArrayList<>();
    private final Map<Source, Burst> open = new HashMap<>();

    /** A session, or else the single commands of one client. */
    private record Source(
            int session, @Nullable String name, @Nullable String directory) {}

    private final class Burst {
        private Span sum;

        /** The number of transactions since the last bulk one. */
        private int small;

        // The parts of the sum before and after its last short pause.
        private @Nullable Span paused;
        private Span run;
        private int pauses;

        // The parts of the sum up to and after its last delete that was repeated.
        private @Nullable Span repeated;
        private @Nullable Span rest;
        private Span latest;

        /** Only the first long run can be split off, so that an uneven pace does not make many events. */
        private boolean settled = steady || !deletes;

        Burst(Span first) {
            sum = first;
            run = first;
            latest = first;
            addToPart(first);
        }

        private void addToPart(Span next) {
            if (next.repeated()) {
                repeated = sum;
                rest = null;
            } else {
                rest = rest == null ? next : rest.plus(next);
            }
        }

        /** A recursive delete ends with a remainder, and perhaps with the root alone. */
        boolean includes(Span next) {
            boolean sameKind = sum.isBulk() ? next.isBulk() || small == 0 || next.root() : !next.isBulk();
            return sameKind && sum.isContinuedBy(next);
        }

        void add(Span next) {
            if (next.first().timeMillis() - sum.last().timeMillis() > SHORT_PAUSE_MILLIS) {
                paused = sum;
                run = next;
                pauses++;
            } else {
                run = run.plus(next);
            }
            sum = sum.plus(next);
            latest = next;
            addToPart(next);
            small = next.isBulk() ? 0 : small + 1;
            if (!settled && run.count() >= Span.BULK) {
                settled = true;
                if (paused != null && pauses >= Habit.REPEATS) {
                    end(paused);
                    sum = run;
                    repeated = null;
                    rest = run;
                }
            }
        }

        void finish() {
            if (repeated != null && rest != null && !(rest.mayFinish(repeated) && latest.deletesOlderThan(repeated))) {
                end(repeated);
                end(rest);
            } else {
                end(sum);
            }
        }
    }

    private Bursts(boolean deletes, boolean steady) {
        this.deletes = deletes;
        this.steady = steady;
    }

    /** Returns the events in no particular order. */
    static List<Event> of(Collection<Span> spans, boolean deletes, boolean steady) {
        Map<Long, Span> transactions = new TreeMap<>();
        spans.forEach(span -> transactions.merge(span.first().zxid(), span, Span::plus));
        Map<Integer, Integer> perSession = new HashMap<>();
        transactions
                .values()
                .forEach(span -> perSession.merge(
                        span.writer().hash(), span.isOneTransaction() ? 1 : span.count(), Integer::sum));
        Bursts bursts = new Bursts(deletes, steady);
        for (Span span : transactions.values()) {
            Writer writer = span.writer();
            // A shell loop has a new session for each command. One that deletes may walk through many directories.
            Source source = writer.hasSession() && (span.isBulk() || perSession.getOrDefault(writer.hash(), 0) > 1)
                    ? new Source(writer.hash(), null, null)
                    : new Source(
                            UndoRecords.UNKNOWN_WRITER,
                            writer.name(),
                            deletes || !writer.hasSession() ? null : span.directory());
            bursts.add(source, span);
        }
        bursts.endAll();
        return bursts.events;
    }

    private void add(Source source, Span span) {
        Burst burst = open.get(source);
        if (burst != null && burst.includes(span)) {
            burst.add(span);
        } else {
            if (burst != null) {
                burst.finish();
            }
            open.put(source, new Burst(span));
        }
        if (span.root()) {
            endAll();
        }
    }

    private void end(Span sum) {
        if (sum.count() > 0) {
            events.add(new Event(sum, steady));
        }
    }

    private void endAll() {
        for (Iterator<Burst> bursts = open.values().iterator(); bursts.hasNext(); bursts.remove()) {
            bursts.next().finish();
        }
    }

    /** Adds the delete of an empty container to the deletion that has emptied it. */
    static List<Event> withReapedContainers(List<Event> newestFirst) {
        List<Event> events = new ArrayList<>();
        for (Event event : newestFirst) {
            Span span = event.span();
            Span later = events.isEmpty() ? null : events.get(events.size() - 1).span();
            if (later != null
                    && later.reaped()
                    && !span.root()
                    && span.first().zxid() < later.first().zxid()
                    && span.sharesPathsWith(later)) {
                events.set(events.size() - 1, new Event(span.plus(later, span.writer()), event.steady()));
            } else {
                events.add(event);
            }
        }
        return events;
    }
}
