package io.fluxkeeper.core.store;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive intact rows from a key range of a possibly corrupt table.
 *
 * @param gapFollows whether a gap (a run of unreadable rows) lies between these rows and {@code next}
 * @param next the key of the next intact row in the range; null if there is none
 * @param damaged the stored bytes of the rows in the gap, by key. The map is filled only if the gap consists of a few
 *     rows that were found but failed their checksums; otherwise it is empty
 */
public record RowPage(
        StateChunk rows, boolean gapFollows, @Nullable String next, SortedMap<String, byte[]> damaged) {

    private static final int DAMAGED_ROWS_MAX = 16;

    /**
     * A range of stored keys in one table.
     *
     * @param from the inclusive lower bound
     * @param before the exclusive upper bound; null for the end of the table
     */
    public record Range(
            StateTable table, String from, @Nullable String before) {

        public static Range of(StateTable table) {
            return new Range(table, "", null);
        }

        public Range startingAt(String key) {
            return new Range(table, key, before);
        }
    }

    /**
     * Returns the key range of the unreadable rows that follow this page, or null if there are none.
     *
     * @param range the range that this page was read from
     */
    public @Nullable Range gapIn(Range range) {
        List<String> keys = rows.keys();
        String from = keys.isEmpty() ? range.from() : keys.get(keys.size() - 1) + '\0';
        return gapFollows ? new Range(range.table(), from, next == null ? range.before() : next) : null;
    }

    /** The stored bytes of the row with this key, intact or damaged; null if this page has no such row. */
    public byte @Nullable [] stored(String key) {
        int row = rows.keys().indexOf(key);
        return row < 0
                ? damaged.get(key)
                : StoredRow.encode(rows.table(), key, rows.values().get(row));
    }

    /** Builds a page from a table's rows, which arrive in order and may begin before the range. */
    static final class Builder {

        private final Range range;
        private final List<String> keys = new ArrayList<>();
        private final List<byte[]> values = new ArrayList<>();
        private long bytesLeft;
        private @Nullable String lastKey;
        private final TreeMap<String, byte[]> damaged = new TreeMap<>();
        private boolean gap;
        private boolean onlyRows = true;
        private @Nullable String next;
        private boolean full;

        /** Creates a builder for a page that ends once its rows reach {@code bytesMax}. */
        Builder(Range range, int bytesMax) {
            this.range = range;
            this.bytesLeft = bytesMax;
        }

        boolean isFull() {
            return full;
        }

        void unreadable() {
            gap = true;
            onlyRows = false;
        }

        /**
         * Adds the table's next row, which may be damaged.
         *
         * @param stored the stored value, including its checksum
         */
        void row(String key, byte[] stored) {
            if (lastKey != null && key.compareTo(lastKey) <= 0) {
                unreadable();
            } else if (StoredRow.isIntact(range.table(), key, stored)) {
                intactRow(key, StoredRow.valueOf(stored));
            } else if (damaged.size() == DAMAGED_ROWS_MAX) {
                unreadable();
            } else {
                gap = true;
                damaged.put(key, stored);
            }
        }

        private void intactRow(String key, byte[] value) {
            lastKey = key;
            int toStart = key.compareTo(range.from());
            if (toStart <= 0) { // any damage seen so far lies before the requested range
                gap = false;
                onlyRows = true;
                damaged.clear();
            }
            if (range.before() != null && key.compareTo(range.before()) >= 0) {
                full = true;
            } else if (toStart >= 0 && (gap || bytesLeft <= 0)) {
                next = key;
                full = true;
            } else if (toStart >= 0) {
                keys.add(key);
                values.add(value);
                bytesLeft -= key.length() + value.length;
            }
        }

        RowPage build() {
            return new RowPage(
                    StateChunk.of(range.table(), keys, values), gap, next, onlyRows ? damaged : new TreeMap<>());
        }
    }
}
