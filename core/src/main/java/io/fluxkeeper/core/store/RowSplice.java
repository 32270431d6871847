package io.fluxkeeper.core.store;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a row from two copies that are corrupt in different places. Two peers can easily have corruption in the same
 * row: a change log block is a single row of up to 32 KiB, so one row can be a large part of a small state.
 */
public final class RowSplice {

    /**
     * The maximum number of byte ranges in which the two copies may differ. A limit is needed because the repair tries
     * every combination of these ranges.
     */
    private static final int DIFFERENCES_MAX = 10;

    private record Difference(int from, int to) {}

    private RowSplice() {}

    /**
     * Combines parts of the two copies until the checksum matches.
     *
     * @param damaged the stored bytes, including the checksum
     * @param other the same row from another peer, possibly from a different checkpoint
     * @return the repaired value, or null if no combination has a valid checksum
     */
    public static byte @Nullable [] repair(StateTable table, String key, byte[] damaged, byte[] other) {
        List<Difference> differences = differences(damaged, other);
        for (int taken = 1; differences.size() <= DIFFERENCES_MAX && taken < 1 << differences.size(); taken++) {
            byte[] candidate = damaged.clone();
            for (int i = 0; i < differences.size(); i++) {
                Difference each = differences.get(i);
                if ((taken >> i & 1) == 1) {
                    System.arraycopy(other, each.from, candidate, each.from, each.to - each.from);
                }
            }
            if (StoredRow.isIntact(table, key, candidate)) {
                return StoredRow.valueOf(candidate);
            }
        }
        return null;
    }

    private static List<Difference> differences(byte[] one, byte[] other) {
        List<Difference> differences = new ArrayList<>();
        int length = Math.min(one.length, other.length);
        for (int at = 0; at < length && differences.size() <= DIFFERENCES_MAX; at++) {
            int from = at;
            while (at < length && one[at] != other[at]) {
                at++;
            }
            if (at > from) {
                differences.add(new Difference(from, at));
            }
        }
        return differences;
    }
}
