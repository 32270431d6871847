package io.fluxkeeper.core.undo;

import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The {@link TierPaths} of all tiers. */
public final class TierIndex {
    private final Map<Tier, TierPaths> paths = new EnumMap<>(Tier.class);

    TierIndex(UndoLog.Hash hashes) {
        Tier.ALL.stream()
                .filter(tier -> tier != Tier.UNRANKED)
                .forEach(tier -> paths.put(tier, new TierPaths(tier, hashes)));
    }

    Collection<TierPaths> rows() {
        return paths.values();
    }

    /** Returns null for the blocks of semantics version 7, which {@link Horizons} accounts for. */
    public @Nullable TierPaths pathsOf(Tier tier) {
        return paths.get(tier);
    }

    void forget(BiPredicate<String, Moment> covered) {
        paths.values().forEach(tier -> tier.forget(covered));
    }

    /** Returns the later of a horizon and the newest record of these tiers and labels that may have been dropped. */
    public Horizons.Limit raise(Horizons.Limit limit, Predicate<Tier> tiers, Predicate<String> labels) {
        Horizons.Limit latest = limit;
        for (Map.Entry<Tier, TierPaths> tier : paths.entrySet()) {
            latest = tiers.test(tier.getKey()) ? tier.getValue().raise(latest, labels) : latest;
        }
        return latest;
    }
}
