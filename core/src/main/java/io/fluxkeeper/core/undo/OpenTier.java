package io.fluxkeeper.core.undo;

import java.util.ArrayList;
import java.util.List;

/**
 * The open records of one tier, the oldest first. What sealing needs to know of them is updated with each record, because all peers seal at the
 * same transaction, and too rarely for a new JVM to have compiled that code.
 */
final class OpenTier {
    private final List<OpenRecord> records = new ArrayList<>();
    private long weight;

    /** The paths' common prefix. While all paths are equal, it ends with {@link Labels#END}. */
    private String prefix = "";

    // A majority vote, by weight, on the character that follows the prefix. Only the candidate can have more than half.
    private char candidate;
    private long lead;

    void add(OpenRecord record) {
        if (records.isEmpty()) {
            prefix = record.path + Labels.END;
        } else if (!record.path.startsWith(prefix) && !record.path.equals(records.get(0).path)) {
            int common = Labels.commonLength(prefix, record.path);
            candidate = prefix.charAt(common);
            lead = weight;
            prefix = prefix.substring(0, common);
        }
        char next = afterPrefix(record);
        lead += next == candidate ? record.weight() : -record.weight();
        if (lead < 0) {
            candidate = next;
            lead = -lead;
        }
        records.add(record);
        weight += record.weight();
    }

    private char afterPrefix(OpenRecord record) {
        return prefix.length() < record.path.length() ? record.path.charAt(prefix.length()) : Labels.END;
    }

    long weight() {
        return weight;
    }

    /** Returns the records with the longest common prefix that more than half of the weight has. There must be at least one record. */
    TierGroup majority() {
        for (OpenTier group = this; ; ) {
            OpenRecord first = group.records.get(0);
            String narrowest = Labels.of(first.path);
            int end = Math.min(1 + group.prefix.length(), narrowest.length());
            OpenTier part = end < narrowest.length() ? group.withCandidate() : new OpenTier();
            if (part.weight <= weight / 2) {
                return new TierGroup(first.tier.code + narrowest.substring(1, end), group.records);
            }
            group = part;
        }
    }

    private OpenTier withCandidate() {
        OpenTier part = new OpenTier();
        records.forEach(record -> {
            if (afterPrefix(record) == candidate) {
                part.add(record);
            }
        });
        return part;
    }
}
