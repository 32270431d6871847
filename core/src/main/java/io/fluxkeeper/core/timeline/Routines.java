package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.timeline.Bursts.Span;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells an accident from the routine deletes in the same burst, such as finished jobs. The accident takes larger transactions, is much
 * faster, or deletes older znodes. A doubtful transaction counts as part of the accident, because leaving it out would lose data.
 */
final class Routines {
    /** A leaf that has lived for less than this may be a job. */
    static final long SHORT_LIFE_MILLIS = 60_000;

    /** A routine has at least this many transactions. */
    private static final int ROUTINE_MIN = 5;

    // A slow routine pauses for at least this long, and for this many steps of the accident.
    private static final long ROUTINE_MILLIS = 20;
    private static final int ROUTINE_SLOWDOWN = 5;

    /** The time from one large transaction of a recursive delete to the next. */
    private static final long BATCH_MILLIS = 250;

    /** A transaction that deletes directories and has this many records is more than a job. */
    private static final int SUBTREE_MIN = 10;

    private Routines() {}

    /** Returns the index at which the burst's last event begins. */
    static int startOfLastEvent(List<Span> burst) {
        int last = burst.size() - 1;
        int bulk = last;
        while (bulk >= 0 && !burst.get(bulk).isBulk()) {
            bulk--;
        }
        if (bulk < 0) {
            int turnover = startOfTurnover(burst);
            return turnover > 0 ? turnover : Math.max(endOfSlowRoutine(burst), endOfTurnover(burst));
        }
        // The transaction after the last full one has the remainder.
        if (last - bulk > ROUTINE_MIN && isLeavesOnly(burst.subList(bulk + 2, last + 1))) {
            return bulk + 2;
        }
        int start = firstBatch(burst, bulk);
        return burst.get(last).root() && bulk == last
                        || start >= ROUTINE_MIN && isLeavesOnly(burst.subList(start - ROUTINE_MIN, start))
                ? start
                : 0;
    }

    /** A large transaction can have few records, if its other znodes were ephemeral or outside the subtree. */
    private static int firstBatch(List<Span> burst, int bulk) {
        int start = bulk;
        for (int i = start - 1; i >= 0 && burst.get(i).isContinuedBy(burst.get(start)); i--) {
            Span span = burst.get(i);
            boolean large = span.isBulk()
                    || span.directories() && span.size() >= SUBTREE_MIN
                    || span.size() > 1 && 2 * span.size() >= burst.get(start).size();
            boolean unusual = start < ROUTINE_MIN
                    ? span.size() > 1 || span.millisUntil(burst.get(start)) <= BATCH_MILLIS
                    : span.size() > 2 * usualSize(burst.subList(start - ROUTINE_MIN, start));
            start = large || unusual ? i : start;
        }
        return start;
    }

    private static int usualSize(List<Span> spans) {
        return spans.stream().mapToInt(Span::size).sorted().toArray()[spans.size() / 2];
    }

    private static boolean isLeavesOnly(List<Span> spans) {
        return spans.stream().noneMatch(span -> span.directories() || span.root());
    }

    /** Returns the number of slow transactions before the first fast run; 0 if they are no routine. */
    private static int endOfSlowRoutine(List<Span> burst) {
        int last = burst.size() - 1;
        if (last < 2 * ROUTINE_MIN) {
            return 0;
        }
        long pace = burst.get(last - ROUTINE_MIN).millisUntil(burst.get(last)) / ROUTINE_MIN;
        long slow = Math.max(ROUTINE_MILLIS, ROUTINE_SLOWDOWN * pace);
        int end = 0;
        int pauses = 0;
        for (int i = 0; i < last && i - end < ROUTINE_MIN; i++) {
            if (burst.get(i).millisUntil(burst.get(i + 1)) > slow) {
                end = i + 1;
                pauses++;
            }
        }
        if (pauses < ROUTINE_MIN || end > last - ROUTINE_MIN) {
            return 0;
        }
        // A routine stays in its directories, whereas a walk that starts slowly moves on and deletes them.
        Set<Integer> parents = burst.stream().limit(end / 2).map(Span::parent).collect(Collectors.toSet());
        while (!parents.contains(burst.get(end - 1).parent())) {
            end--;
        }
        return end < ROUTINE_MIN || burst.stream().limit(end).anyMatch(span -> span.directories() && span.size() == 1)
                ? 0
                : end;
    }

    /** Whether a span has deleted only short-lived leaves that were created after an earlier one. */
    private static boolean isTurnover(Span span, Span earlier) {
        return span.created() > earlier.first().zxid();
    }

    /** Returns the index from which znodes only came and went; 0 if the burst does not end like that. */
    private static int startOfTurnover(List<Span> burst) {
        int older = burst.size() - 1;
        while (older > 0 && isTurnover(burst.get(older), burst.get(0))) {
            older--;
        }
        int start = burst.size();
        while (start > older + 1 && isTurnover(burst.get(start - 1), burst.get(older))) {
            start--;
        }
        return burst.size() - start >= ROUTINE_MIN ? start : 0;
    }

    /** Returns the index up to which znodes only came and went; 0 if the burst does not begin like that. */
    private static int endOfTurnover(List<Span> burst) {
        Set<Integer> parents = burst.stream()
                .filter(span -> isTurnover(span, burst.get(0)))
                .map(Span::parent)
                .collect(Collectors.toSet());
        int jobs = (int) burst.stream()
                .takeWhile(span -> span.created() > 0 && parents.contains(span.parent()))
                .count();
        if (jobs == 0 || jobs == burst.size()) {
            return 0;
        }
        // The jobs that were waiting together with the last one may be the accident's first victims.
        long created = burst.get(jobs - 1).created();
        int end = (int)
                burst.stream().takeWhile(span -> span.last().zxid() < created).count();
        // A recursive delete that chases a producer has mostly deleted what was there when it began.
        long backlog = burst.stream()
                .limit(end)
                .filter(span -> !isTurnover(span, burst.get(0)))
                .count();
        return end >= ROUTINE_MIN * backlog ? end : 0;
    }
}
