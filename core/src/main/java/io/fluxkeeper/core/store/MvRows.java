package io.fluxkeeper.core.store;

import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over one MVStore map. On a corrupt page, MVStore may throw any exception or loop forever. This class reports
 * both as a {@link DamagedStateException} wrapped in an {@code UncheckedIOException}.
 */
final class MvRows implements ChunkIterator.Rows {
    private final StateTable table;
    private final Cursor<String, byte[]> cursor;
    private @Nullable String key;

    /**
     * Creates a cursor that continues to the end of the table.
     *
     * @param fromKey the inclusive lower bound; null to start at the first key
     */
    MvRows(StateTable table, MVMap<String, byte[]> map, @Nullable String fromKey) {
        this(table, map, fromKey, null);
    }

    /**
     * Creates a cursor over a key range.
     *
     * @param toKey the inclusive upper bound; null to continue to the last key
     */
    MvRows(StateTable table, MVMap<String, byte[]> map, @Nullable String fromKey, @Nullable String toKey) {
        this.table = table;
        this.cursor = guarded(() -> map.cursor(fromKey, toKey, false));
    }

    @Override
    public boolean hasNext() {
        return guarded(cursor::hasNext);
    }

    @Override
    public String nextKey() {
        String next = guarded(cursor::next);
        if (key != null && next.compareTo(key) <= 0) {
            throw damaged("its keys are out of order", null);
        }
        key = next;
        return next;
    }

    @Override
    public byte[] stored() {
        return cursor.getValue();
    }

    private <T> T guarded(Supplier<T> read) {
        try {
            return read.get();
        } catch (RuntimeException | AssertionError unreadable) { // with -ea, corruption can trip MVStore's assertions
            throw damaged(String.valueOf(unreadable.getMessage()), unreadable);
        }
    }

    private UncheckedIOException damaged(String what, @Nullable Throwable cause) {
        DamagedStateException damaged = new DamagedStateException("table " + table + " cannot be read: " + what);
        if (cause != null) {
            damaged.initCause(cause);
        }
        return new UncheckedIOException(damaged);
    }
}
