package io.fluxkeeper.core.store;

import java.util.Map;
import java.util.Objects;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a state file small while rows change here and there. With each commit a bounded number of rows is written anew,
 * so that what held them can be written over:
 *
 * <ul>
 *   <li>those in chunks where few rows count: MVStore finds these;
 *   <li>where a few rows lie behind a great hole, the whole state, one part after the other: it moves into the hole.
 * </ul>
 */
final class Tidying {
    /** Bounds of what is written anew with one commit; between them it is a quarter of what is too much. */
    private static final int MOVED_BYTES_MIN = 256 << 10;

    /** Together with the changes that are committed at once it fits into the write buffer that is kept. */
    private static final int MOVED_BYTES_MAX = 8 << 20;

    /** Commits for the sake of room alone, one after the other, that may leave the file as large as it was. */
    private static final int FRUITLESS_COMMITS_MAX = 16;

    private final StateFile file;
    private final MVStore store;
    private final Map<StateTable, MVMap<String, byte[]>> tables;

    /** Where the walk through the whole state goes on; null when there is none. */
    private @Nullable Place walk;

    private int fruitlessCommits;
    private boolean isWorthwhile;

    Tidying(StateFile file, MVStore store, Map<StateTable, MVMap<String, byte[]>> tables) {
        this.file = file;
        this.store = store;
        this.tables = tables;
    }

    /** Called when everything that is to be committed was put. */
    void beforeCommit() {
        StateFileUse use = file.use();
        if (!use.isLarge()) {
            walk = null;
            return;
        }
        if (use.excess() > 0 || use.hasHole()) {
            store.compact(100, movedBytesMax(use.excess()));
        }
        if (use.excess() <= 0 && (walk != null || use.hasHole())) {
            walk = rewriteFrom(walk == null ? Place.START : walk, movedBytesMax(use.free()));
        }
    }

    private static int movedBytesMax(long tooMuch) {
        return (int) Math.min(MOVED_BYTES_MAX, Math.max(MOVED_BYTES_MIN, tooMuch / 4));
    }

    /** @return the place behind what was rewritten; null when the whole state was */
    private @Nullable Place rewriteFrom(Place from, int bytesMax) {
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
                    return new Place(table, key);
                }
                map.put(key, rows.getValue());
                bytes += key.length() + rows.getValue().length;
            }
        }
        return null;
    }

    /** @param sizeBefore of the file, when all that was committed was there before; -1 when there was something new */
    void afterCommit(long sizeBefore) {
        fruitlessCommits = file.size() == sizeBefore && walk == null ? fruitlessCommits + 1 : 0;
        StateFileUse use = file.use();
        boolean isKnown = sizeBefore >= 0; // MVStore finds out with the next commit what this one has made void
        isWorthwhile = fruitlessCommits < FRUITLESS_COMMITS_MAX && (isKnown ? use.isLarge() : !use.isSmall());
    }

    /** Whether a further commit may make the file smaller. */
    boolean isWorthwhile() {
        return isWorthwhile;
    }

    /** @param key null for the first one */
    private record Place(StateTable table, @Nullable String key) {
        static final Place START = new Place(StateTable.values()[0], null);
    }
}
