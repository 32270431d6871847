package io.fluxkeeper.core.store;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lazily splits the rows of all tables into chunks, verifying each row's CRC. */
final class ChunkIterator implements Iterator<StateChunk> {
    private final int chunkBytes;
    private final Runnable onDamage;
    private final Function<StateTable, Rows> tables;
    private int tableIndex;
    private @Nullable Rows rows;

    /** A cursor over the stored rows of a table, in key order. */
    interface Rows {
        boolean hasNext();

        /** Advances to the next row and returns its key. */
        String nextKey();

        /** Returns the current row's stored value, including its CRC. */
        byte[] stored();
    }

    ChunkIterator(int chunkBytes, Runnable onDamage, Function<StateTable, Rows> tables) {
        this.onDamage = onDamage;
        this.chunkBytes = chunkBytes;
        this.tables = tables;
    }

    @Override
    public boolean hasNext() {
        return reportingDamage(this::current) != null;
    }

    /**
     * Returns the next chunk of rows.
     *
     * @throws UncheckedIOException wrapping a {@link DamagedStateException}; the state must then not be transferred
     */
    @Override
    public StateChunk next() {
        Rows from = reportingDamage(this::current);
        if (from == null) {
            throw new NoSuchElementException();
        }
        return reportingDamage(() -> chunk(StateTable.STORED.get(tableIndex), from, chunkBytes));
    }

    private <T extends @Nullable Object> T reportingDamage(Supplier<T> read) {
        try {
            return read.get();
        } catch (UncheckedIOException damage) {
            onDamage.run();
            throw damage;
        }
    }

    /** Reads rows until their total size reaches {@code bytesMax}. */
    static StateChunk chunk(StateTable table, Rows from, int bytesMax) {
        List<String> keys = new ArrayList<>();
        List<byte[]> values = new ArrayList<>();
        int bytes = 0;
        while (bytes < bytesMax && from.hasNext()) {
            String key = from.nextKey();
            byte[] value = verified(table, key, from.stored());
            keys.add(key);
            values.add(value);
            bytes += key.length() + value.length;
        }
        return StateChunk.of(table, keys, values);
    }

    /** Returns the cursor of the first table that has rows left, or null at the end. */
    private @Nullable Rows current() {
        while (tableIndex < StateTable.STORED.size()) {
            if (rows == null) {
                rows = tables.apply(StateTable.STORED.get(tableIndex));
            }
            if (rows.hasNext()) {
                return rows;
            }
            rows = null;
            tableIndex++;
        }
        return null;
    }

    private static byte[] verified(StateTable table, String key, byte[] stored) {
        try {
            return StoredRow.decode(table, key, stored);
        } catch (DamagedStateException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
