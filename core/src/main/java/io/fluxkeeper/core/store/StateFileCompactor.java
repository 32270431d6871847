package io.fluxkeeper.core.store;

import java.util.Map;
import java.util.Objects;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/**
 * Compacts a state file incrementally. Each commit rewrites a bounded number of rows, so that the chunks that held
 * those rows can be reused. Rows are rewritten in two cases:
 *
 * <ul>
 * <li>If most rows of a chunk are obsolete, MVStore rewrites the chunk's remaining live rows.
 * <li>If live rows near the end of the file lie behind a large free region, the file cannot be truncated. This class
 * then rewrites the whole state piece by piece, and MVStore places the new copies in the free region.
 * </ul>
 */
final class StateFileCompactor {
    /**
     * The lower limit of a commit's rewrite budget. The budget is a quarter of the file's wasted space, but at least
     * this many bytes and at most {@link #MOVED_BYTES_MAX}.
     */
    private static final int MOVED_BYTES_MIN = 256 << 10;

    /**
     * The maximum bytes that compaction rewrites per commit, unless one chunk has more. The rewritten rows and the commit's regular changes should
     * fit in the reusable write buffer together.
     */
    private static final int MOVED_BYTES_MAX = 8 << 20;

    /** Compaction gives up after this many consecutive compaction-only commits that do not change the file size. */
    private static final int INEFFECTIVE_COMMITS_MAX = 16;

    private final StateFile file;
    private final MVStore store;
    private final Map<StateTable, MVMap<String, byte[]>> tables;

    /** The position at which the full rewrite continues; null if none is in progress. */
    private @Nullable RowPosition walk;

    private int ineffectiveCommits;
    private boolean isWorthwhile;

    StateFileCompactor(StateFile file, MVStore store, Map<StateTable, MVMap<String, byte[]>> tables) {
        this.file = file;
        this.store = store;
        this.tables = tables;
    }

    /** Performs one compaction step if needed. Call after the commit's changes have been written to the maps. */
    void beforeCommit() {
        StateFileUsage use = file.usage();
        if (!use.isLarge()) {
            walk = null;
            return;
        }
        int changedBytes = store.getUnsavedMemory();
        if (changedBytes > 0 && !use.isUrgent()) {
            // Later commits will reuse the free space, and a chunk gets cheaper to rewrite the longer it waits.
            if (use.isSparse()) {
                store.compact(100, Math.min(movedBytesMax(use.excess()), Math.max(MOVED_BYTES_MIN, changedBytes)));
            }
            return;
        }
        // MVStore never chooses a chunk beyond the budget. After a burst, the blocks of the undo log would keep all
        // large chunks in use.
        if (use.isSparse() && file.compactLargeChunk(MOVED_BYTES_MAX)) {
            return;
        }
        if (use.excess() > 0 || use.hasHole()) {
            store.compact(100, movedBytesMax(use.excess()));
        }
        if (use.excess() <= 0 && (walk != null || use.hasHole())) {
            walk = rewriteFrom(walk == null ? RowPosition.START : walk, movedBytesMax(use.free()));
        }
    }

    private static int movedBytesMax(long wastedBytes) {
        return (int) Math.min(MOVED_BYTES_MAX, Math.max(MOVED_BYTES_MIN, wastedBytes / 4));
    }

    /**
     * Rewrites about {@code bytesMax} bytes of rows. Returns the position to continue at, or null at the end of the
     * state.
     */
    private @Nullable RowPosition rewriteFrom(RowPosition from, int bytesMax) {
        long bytes = 0;
        for (StateTable table : StateTable.STORED) {
            if (table.compareTo(from.table()) < 0) {
                continue;
            }
            MVMap<String, byte[]> map = Objects.requireNonNull(tables.get(table));
            Cursor<String, byte[]> rows = map.cursor(table == from.table() ? from.key() : null);
            while (rows.hasNext()) {
                String key = rows.next();
                if (bytes > bytesMax) {
                    return new RowPosition(table, key);
                }
                map.put(key, rows.getValue());
                bytes += key.length() + rows.getValue().length;
            }
        }
        return null;
    }

    /**
     * Decides whether further compaction is worthwhile.
     *
     * @param sizeBefore the file size before a compaction-only commit; -1 if the commit contained changes
     */
    void afterCommit(long sizeBefore) {
        ineffectiveCommits = file.size() == sizeBefore && walk == null ? ineffectiveCommits + 1 : 0;
        StateFileUsage use = file.usage();
        // MVStore counts replaced rows as dead only one commit later, so the live size is accurate only after a commit
        // that contained no changes.
        boolean isKnown = sizeBefore >= 0;
        isWorthwhile = ineffectiveCommits < INEFFECTIVE_COMMITS_MAX && (isKnown ? use.isLarge() : !use.isSmall());
    }

    /** Whether another commit may shrink the file. */
    boolean isWorthwhile() {
        return isWorthwhile;
    }

    /**
     * A position in the state.
     *
     * @param key null for the first key of the table
     */
    private record RowPosition(StateTable table, @Nullable String key) {
        static final RowPosition START = new RowPosition(StateTable.values()[0], null);
    }
}
