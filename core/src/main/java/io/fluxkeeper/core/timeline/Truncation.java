package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.past.Gaps;
import io.fluxkeeper.core.undo.Horizons;
import io.fluxkeeper.core.undo.Lifetime;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether an event may have begun in a part of the past that is not kept. */
final class Truncation {
    /** A dropped record within this many of an event's average steps may have been part of it. */
    private static final int STEPS_MAX = 10;

    private static final long PACE_MILLIS_MIN = 10;

    /** The times of the transactions up to which records of the subtree may be missing, by zxid. */
    private final TreeMap<Long, Long> losses = new TreeMap<>();

    /** The same for the last dropped record of each tier. */
    private final TreeMap<Long, Long> fronts = new TreeMap<>();

    private final List<Long> rootCreations;

    /**
     * @param rootCreations transactions that created the subtree's root. No event that follows one can have begun before it
     * @param dropped the transactions up to which the scan itself has dropped records
     */
    Truncation(UndoLog log, Predicate<String> labels, List<Long> rootCreations, Stream<Moment> dropped) {
        this.rootCreations = rootCreations;
        dropped.forEach(this::addLoss);
        Horizons horizons = log.horizons();
        if (horizons != null) {
            horizons.forEach((label, lost) -> {
                if (labels.test(label)) {
                    addLoss(lost);
                }
            });
            if (horizons.all().zxid() >= horizons.steadyFrom().zxid()) {
                addLoss(horizons.all());
            }
        }
        Gaps.forEach(log, Lifetime.FLEETING, (label, lost) -> {
            if (lost.zxid() > 0 && labels.test(label)) {
                fronts.put(lost.zxid(), lost.timeMillis());
            }
        });
    }

    private void addLoss(Moment lost) {
        losses.put(lost.zxid(), lost.timeMillis());
    }

    boolean affects(Span event) {
        Map.Entry<Long, Long> loss = lossBefore(event, losses);
        return loss != null && event.first().timeMillis() - loss.getValue() <= Span.PAUSE_MILLIS || adjoins(event);
    }

    private Map.@Nullable Entry<Long, Long> lossBefore(Span event, TreeMap<Long, Long> moments) {
        long created = rootCreations.stream()
                .filter(zxid -> zxid < event.first().zxid())
                .reduce(0L, Math::max);
        return moments.tailMap(created, true).floorEntry(event.last().zxid());
    }

    /** A tier's last dropped record may be of any subtree, so it counts only if it would continue the event at the event's own pace. */
    private boolean adjoins(Span event) {
        Map.Entry<Long, Long> front = lossBefore(event, fronts);
        if (front == null) {
            return false;
        }
        Moment first = event.first();
        long millis = first.timeMillis() - front.getValue();
        long stride = 1 + (event.last().zxid() - first.zxid()) / event.count();
        long pace = PACE_MILLIS_MIN + (event.last().timeMillis() - first.timeMillis()) / event.count();
        return millis <= Span.PAUSE_MILLIS
                && (first.zxid() - front.getKey() <= STEPS_MAX * stride || millis <= STEPS_MAX * pace);
    }
}
