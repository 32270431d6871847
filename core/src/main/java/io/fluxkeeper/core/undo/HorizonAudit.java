package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.Invariant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** Asserts that no horizon has gone back since the last check. A reader would take the gap behind it for the truth. */
final class HorizonAudit {
    private long all;
    private Map<String, Long> byLabel = Map.of();
    private final Map<Tier, Long> byTier = new EnumMap<>(Tier.class);

    void check(Horizons horizons, TierIndex tiers) {
        checkRaised("all paths", all, horizons.all().zxid());
        all = horizons.all().zxid();

        Map<String, Long> current = new HashMap<>();
        horizons.forEach((label, moment) -> current.put(label, moment.zxid()));
        byLabel.forEach((label, before) -> {
            if (current.getOrDefault(label, all) < before) { // a wider label may have taken its place
                Moment wider =
                        horizons.of(other -> Labels.includes(other, label)).moment();
                checkRaised("a label", before, wider.zxid());
            }
        });
        byLabel = current;

        for (Tier tier : Tier.ALL) {
            TierPaths paths = tiers.pathsOf(tier);
            if (paths != null) {
                checkRaised(tier, byTier.getOrDefault(tier, 0L), paths.droppedUpTo());
                byTier.put(tier, paths.droppedUpTo());
            }
        }
    }

    private static void checkRaised(Object owner, long before, long now) {
        Invariant.check(now >= before, "the undo horizon of %s went back from zxid %x to %x", owner, before, now);
    }
}
