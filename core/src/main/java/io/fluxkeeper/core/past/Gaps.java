package io.fluxkeeper.core.past;

import io.fluxkeeper.core.undo.Horizons;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.undo.Lifetime;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.Tier;
import io.fluxkeeper.core.undo.TierPaths;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Labels whose paths may have lost records, each up to some transaction. */
public final class Gaps {
    private final Map<String, Long> byLabel = new HashMap<>();
    private final TreeSet<Integer> lengths = new TreeSet<>();

    Gaps(Map<String, Long> labels) {
        labels.forEach(this::add);
    }

    /** The labels that may have lost a delete or an ACL change that matters at the cut. */
    static Gaps after(Cut cut, UndoLog log, Predicate<String> labels) {
        Gaps gaps = new Gaps(Map.of());
        forEach(log, Lifetime.neededAt(cut.point()), (label, lost) -> {
            if (!cut.isWithin(lost) && labels.test(label)) {
                gaps.add(label, lost.zxid());
            }
        });
        return gaps;
    }

    /** Visits the newest delete or ACL change that each label may have lost, of znodes with at least this lifetime. */
    public static void forEach(UndoLog log, Lifetime needed, BiConsumer<String, Moment> visitor) {
        Horizons horizons = log.horizons();
        if (horizons != null) {
            horizons.forEach(visitor);
        }
        for (Tier tier : Tier.ALL) {
            TierPaths paths = log.tiers().pathsOf(tier);
            if (paths != null && !tier.holdsValues() && tier.lifetime.compareTo(needed) >= 0) {
                paths.forEachDropped(visitor);
            }
        }
    }

    /** The purged labels, whose records may still be in blocks. */
    public static Gaps purged(UndoLog log) {
        Horizons horizons = log.horizons();
        return new Gaps(horizons == null ? Map.of() : horizons.purges());
    }

    private void add(String label, long zxid) {
        byLabel.merge(label, zxid, Math::max);
        lengths.add(label.length());
    }

    boolean isEmpty() {
        return byLabel.isEmpty();
    }

    public boolean isSameAs(Gaps other) {
        return byLabel.equals(other.byLabel);
    }

    Stream<String> directories() {
        return byLabel.keySet().stream().map(Labels::directoryOf).distinct();
    }

    /** The newest transaction whose record of this path may be missing; 0 if none is. */
    public long lostUpTo(String path) {
        if (isEmpty()) {
            return 0;
        }
        String key = Labels.sortKey(path);
        long lost = 0;
        for (int length : lengths.headSet(key.length(), true)) {
            lost = Math.max(lost, byLabel.getOrDefault(key.substring(0, length), 0L));
            lost = Math.max(lost, byLabel.getOrDefault(Labels.ANY_DEPTH + key.substring(1, length), 0L));
        }
        return lost;
    }
}
