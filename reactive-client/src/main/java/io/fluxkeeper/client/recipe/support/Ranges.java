package io.fluxkeeper.client.recipe.support;

import java.util.BitSet;
import java.util.StringJoiner;

/** Sets of partitions as text, such as {@code 0-4,7}. */
public final class Ranges {
    private Ranges() {}

    public static String text(BitSet set) {
        StringJoiner text = new StringJoiner(",");
        int from = set.nextSetBit(0);
        while (from >= 0) {
            int end = set.nextClearBit(from);
            text.add(end - from == 1 ? Integer.toString(from) : from + "-" + (end - 1));
            from = set.nextSetBit(end);
        }
        return text.toString();
    }

    /** @throws IllegalArgumentException if the text is malformed or names a partition outside 0 to {@code count - 1} */
    public static BitSet parse(String text, int count) {
        BitSet set = new BitSet();
        if (text.isEmpty()) {
            return set;
        }
        for (String range : text.split(",", -1)) {
            int dash = range.indexOf('-');
            int from = Integer.parseInt(dash < 0 ? range : range.substring(0, dash));
            int last = dash < 0 ? from : Integer.parseInt(range.substring(dash + 1));
            if (from < 0 || last < from || last >= count) {
                throw new IllegalArgumentException(
                        "invalid partition range for a partition count of " + count + ": " + range);
            }
            set.set(from, last + 1);
        }
        return set;
    }
}
