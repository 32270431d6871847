package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SemanticsVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The open records that form the next block, from {@link SemanticsVersion#RESTORE_POINTS} on: those of the heaviest tier with the
 * longest common prefix that more than half of that tier has. A longer label lets more readers skip the block. The records are not
 * sorted, because that would add a label and a binary search to every recorded write.
 *
 * @param label the label in its {@link Labels#stored stored} form
 * @param records the oldest first
 */
record TierGroup(String label, List<OpenRecord> records) {
    /** With fewer znodes, a label for each costs little. */
    private static final int STEM_ZNODES_MIN = 128;

    /** @param open at least one record, the oldest first */
    static TierGroup heaviest(List<OpenRecord> open) {
        long[] weights = new long[Tier.ALL.size()];
        for (OpenRecord record : open) {
            weights[record.tier.ordinal()] += record.weight();
        }
        Tier tier = Tier.ALL.get(0);
        for (Tier other : Tier.ALL) {
            tier = weights[other.ordinal()] > weights[tier.ordinal()] ? other : tier;
        }
        List<OpenRecord> group = new ArrayList<>(open.size());
        for (OpenRecord record : open) {
            if (record.tier == tier) {
                group.add(record);
            }
        }
        return narrowed(group, tier, weights[tier.ordinal()] / 2);
    }

    private static TierGroup narrowed(List<OpenRecord> ofTier, Tier tier, long half) {
        List<OpenRecord> group = ofTier;
        for (int common = 0; ; ) {
            common = commonLength(group, common);
            String narrowest = Labels.of(group.get(0).path);
            int end = Math.min(1 + common, narrowest.length());
            List<OpenRecord> part = end < narrowest.length() ? partHeavierThan(half, group, common) : List.of();
            if (part.isEmpty()) {
                return new TierGroup(tier.code + narrowest.substring(1, end), group);
            }
            group = part;
        }
    }

    /**
     * Returns the length of the paths' common prefix, or the path's length plus one if all paths are equal.
     *
     * @param known the length of a prefix that they are known to share
     */
    private static int commonLength(List<OpenRecord> group, int known) {
        String first = group.get(0).path;
        int common = first.length() + 1;
        for (OpenRecord record : group) {
            boolean shares = common > first.length()
                    ? first.equals(record.path)
                    : first.regionMatches(known, record.path, known, common - known);
            common = shares ? common : Labels.commonLength(first, record.path);
        }
        return common;
    }

    /**
     * Returns the records whose paths have the same character at this index, and that weigh more than the bound; otherwise none.
     * The bound is at least half of the group, so a majority vote finds the only candidate.
     */
    private static List<OpenRecord> partHeavierThan(long bound, List<OpenRecord> group, int index) {
        char candidate = 0;
        long lead = 0;
        for (OpenRecord record : group) {
            char next = charAt(record.path, index);
            lead += next == candidate ? record.weight() : -record.weight();
            if (lead < 0) {
                candidate = next;
                lead = -lead;
            }
        }
        List<OpenRecord> part = new ArrayList<>();
        long weight = 0;
        for (OpenRecord record : group) {
            if (charAt(record.path, index) == candidate) {
                part.add(record);
                weight += record.weight();
            }
        }
        return weight > bound ? part : List.of();
    }

    private static char charAt(String path, int index) {
        return index < path.length() ? path.charAt(index) : Labels.END;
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
