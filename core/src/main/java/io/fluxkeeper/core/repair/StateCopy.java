package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.RowSplice;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A state file on some peer, possibly damaged.
 *
 * @param meta null if the metadata is unreadable
 */
record StateCopy(RepairSource source, String file, @Nullable StateMeta meta) {

    /**
     * The maximum number of unreadable parts (gaps) to track in one key range. At this limit, the whole rest of the
     * range is treated as unreadable.
     */
    static final int GAPS_MAX = 4_096;

    interface RowSink {
        void accept(StateChunk rows) throws IOException;
    }

    /**
     * Whether this state file has applied no transactions. Such a file has no rows with which to repair another one.
     */
    boolean isEmpty() {
        return meta != null && meta.applied().equals(Zxid.ZERO);
    }

    /**
     * Passes the intact rows of the range to the sink.
     *
     * @param donors other state files, whose bytes may be used to repair individual rows of this file
     * @return the parts of the range that are unreadable
     */
    List<RowPage.Range> read(RowPage.Range range, List<StateCopy> donors, RowSink sink) throws IOException {
        List<RowPage.Range> gaps = new ArrayList<>();
        for (RowPage.Range rest = range; rest != null; ) {
            RowPage page = source.rows(file, rest);
            sink.accept(page.rows());
            RowPage.Range gap = page.gapIn(rest);
            StateChunk spliced = gap == null ? null : splice(gap.table(), page.damaged(), donors);
            if (spliced != null) {
                sink.accept(spliced);
            } else if (gap != null) {
                gaps.add(gap);
            }
            String next = page.next();
            rest = next == null ? null : rest.startingAt(next);
            if (rest != null && gaps.size() == GAPS_MAX) {
                gaps.add(rest);
                break;
            }
        }
        return gaps;
    }

    /**
     * Repairs the damaged rows with bytes from other copies of the same rows. Returns the repaired rows, or null if any
     * row cannot be repaired.
     */
    private static @Nullable StateChunk splice(StateTable table, Map<String, byte[]> damaged, List<StateCopy> donors)
            throws IOException {
        List<byte[]> values = new ArrayList<>();
        for (Map.Entry<String, byte[]> row : damaged.entrySet()) {
            byte[] value = splice(table, row.getKey(), row.getValue(), donors);
            if (value == null) {
                return null;
            }
            values.add(value);
        }
        return values.isEmpty() ? null : StateChunk.of(table, List.copyOf(damaged.keySet()), values);
    }

    private static byte @Nullable [] splice(StateTable table, String key, byte[] damaged, List<StateCopy> donors)
            throws IOException {
        for (StateCopy donor : donors) {
            byte[] other = donor.source
                    .rows(donor.file, new RowPage.Range(table, key, key + '\0'))
                    .stored(key);
            byte[] value = other == null ? null : RowSplice.repair(table, key, damaged, other);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /**
     * Reads the key range from the first state file in {@code copies}. Any unreadable parts are read from the second
     * file, and so on.
     *
     * @return the key ranges that are unreadable in all the files
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<RowPage.Range> merge(List<StateCopy> copies, RowPage.Range range, RowSink sink) throws IOException {
        if (copies.isEmpty()) {
            return List.of(range);
        }
        List<RowPage.Range> left = new ArrayList<>();
        for (RowPage.Range gap : copies.get(0).read(range, List.of(), sink)) {
            left.addAll(merge(copies.subList(1, copies.size()), gap, sink));
        }
        return left;
    }
}
