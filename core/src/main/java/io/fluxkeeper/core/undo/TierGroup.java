package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.rules.Rule;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The open records that form the next block, from {@link Rule#RESTORE_POINTS} on: those of the heaviest tier with the
 * longest common prefix that more than half of that tier has. A longer label lets more readers skip the block. The records are not
 * sorted, because that would add a label and a binary search to every recorded write.
 *
 * @param label the label in its {@link Labels#stored stored} form
 * @param records the oldest first
 */
record TierGroup(String label, List<OpenRecord> records) {
    /** With fewer znodes, a label for each costs little. */
    private static final int STEM_ZNODES_MIN = 128;

    /** Collects the open records by tier. */
    static final class Chooser {
        private final Map<Tier, OpenTier> tiers = new EnumMap<>(Tier.class);

        void add(OpenRecord record) {
            tiers.computeIfAbsent(record.tier, tier -> new OpenTier()).add(record);
        }

        void clear() {
            tiers.clear();
        }

        /** Chooses the next block. There must be at least one record. Of equally heavy tiers, the first one wins. */
        TierGroup heaviest() {
            OpenTier heaviest = new OpenTier();
            for (OpenTier tier : tiers.values()) {
                heaviest = tier.weight() > heaviest.weight() ? tier : heaviest;
            }
            return heaviest.majority();
        }
    }

    /** Returns one label for all records if they belong to many siblings whose names start alike, such as {@code job-}; otherwise null. */
    @Nullable String stemLabel() {
        int stem = label.length() - 1;
        Set<String> paths = new HashSet<>();
        for (OpenRecord record : records) {
            if (record.path.indexOf('/', stem - 1) >= 0) {
                return null;
            } else if (paths.size() < STEM_ZNODES_MIN) {
                paths.add(record.path);
            }
        }
        return paths.size() < STEM_ZNODES_MIN ? null : Labels.ofPrefix(records.get(0).path, stem);
    }

    Tier tier() {
        return records.get(0).tier;
    }
}
