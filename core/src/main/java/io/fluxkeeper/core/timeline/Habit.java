package io.fluxkeeper.core.timeline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a client does all the time in one directory. It has a habit once it has replaced, in {@link #REPEATS} different seconds,
 * something that came and went during its activity. A recursive delete never does that, however long it takes.
 */
final class Habit {
    static final int REPEATS = 10;

    /** The undo log may keep few of a busy znode's values, so these count as proof of the others. */
    private static final int BUSY_REPEATS = 2;

    /** A transaction is unusual if it exceeds the usual size or lifetime by this factor. */
    private static final int TOLERANCE = 4;

    /** A longer pause interrupts the activity. An hourly job has none. */
    private static final long INTERRUPTION_MILLIS = 2 * 3_600_000;

    private static final long SECOND_MILLIS = 1_000;

    private final Peaks lifetimes = new Peaks();
    private final Peaks sizes = new Peaks();
    private final Peaks volumes = new Peaks();
    private final Peaks busy = new Peaks();

    /** Whether the spans have overwritten one busy znode {@link #REPEATS} times, which a reset does not, however long it takes. */
    private boolean rewrites;

    /** The greatest values of different seconds. The least of them is usual, since a few accidents cannot raise it. */
    private static final class Peaks {
        private final Map<Long, Long> bySecond = new HashMap<>();
        private long least;

        void add(long second, long value) {
            if (bySecond.size() == REPEATS && value <= least) {
                return;
            }
            bySecond.merge(second, value, Math::max);
            if (bySecond.size() > REPEATS) {
                bySecond.values().remove(least);
            }
            least = Collections.min(bySecond.values());
        }
    }

    static long secondOf(Span span) {
        return Math.floorDiv(span.first().timeMillis(), SECOND_MILLIS);
    }

    /** Learns from spans in the order of their starts. Learning from a span twice has no effect. */
    void learn(List<Span> spans) {
        for (int from = 0, to = 1; from < spans.size(); to++) {
            if (to == spans.size() || millisBetween(spans.get(to - 1), spans.get(to)) > INTERRUPTION_MILLIS) {
                learnUninterrupted(spans.subList(from, to));
                from = to;
            }
        }
    }

    private static long millisBetween(Span earlier, Span later) {
        return later.first().timeMillis() - earlier.first().timeMillis();
    }

    private void learnUninterrupted(List<Span> spans) {
        Span start = spans.get(0);
        long lifetimeMax = millisBetween(start, spans.get(spans.size() - 1)) / REPEATS;
        // A reset beside a running worker also replaces young values of busy znodes, but it is soon over.
        boolean lasting = lifetimeMax >= SECOND_MILLIS;
        Map<Long, Long> perSecond = new HashMap<>();
        Map<String, Integer> perZnode = new HashMap<>();
        for (Span span : spans) {
            if (span.lifetimeMillis() <= lifetimeMax && span.lifetimeMillis() < millisBetween(start, span)) {
                long second = secondOf(span);
                lifetimes.add(second, span.lifetimeMillis());
                sizes.add(second, span.size());
                perSecond.merge(second, (long) span.count(), Long::sum);
                if (span.busy() && lasting) {
                    busy.add(second, 0);
                }
                if (span.busy() && !span.path().equals(span.directory())) {
                    rewrites |= perZnode.merge(span.path(), span.count(), Integer::sum) >= REPEATS;
                }
            }
        }
        perSecond.forEach(volumes::add);
    }

    /** @param oneSession whether the spans have one session, which then has also written the values that are not kept */
    boolean isEstablished(boolean oneSession) {
        return lifetimes.bySecond.size() == REPEATS || oneSession && (rewrites || busy.bySecond.size() >= BUSY_REPEATS);
    }

    /** @param complete whether all such transactions are recorded, so that their number per second means something */
    List<Span> usualOf(List<Span> spans, boolean complete) {
        List<Span> usual = new ArrayList<>();
        Map<Long, Long> perSecond = new HashMap<>();
        for (Span span : spans) {
            if (span.lifetimeMillis() <= TOLERANCE * Math.max(SECOND_MILLIS, lifetimes.least)) {
                usual.add(span);
                perSecond.merge(secondOf(span), (long) span.count(), Long::sum);
            }
        }
        long volumeMax = Math.max(Span.BULK, TOLERANCE * volumes.least);
        usual.removeIf(span -> span.size() > TOLERANCE * sizes.least
                || complete && perSecond.getOrDefault(secondOf(span), 0L) > volumeMax);
        return usual;
    }
}
