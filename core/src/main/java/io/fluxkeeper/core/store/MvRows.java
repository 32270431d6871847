package io.fluxkeeper.core.store;

import java.io.UncheckedIOException;
import java.util.NoSuchElementException;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over one MVStore map. On a corrupt page, MVStore may throw any exception. This class reports
 * it as a {@link DamagedStateException} wrapped in an {@code UncheckedIOException}.
 */
final class MvRows implements ChunkIterator.Rows {
    private final StateTable table;
    private final LeafWalk leaves;
    private final @Nullable String toKey;
    private Page<String, byte[]> leaf;

    /** The index of the next row in the leaf. */
    private int index;

    private @Nullable String key;
    private byte[] stored = new byte[0];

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
        this.toKey = toKey;
        this.leaves = new LeafWalk(map.getRootPage(), fromKey);
        this.leaf = nextLeaf();
        while (fromKey != null
                && index < leaf.getKeyCount()
                && leaf.getKey(index).compareTo(fromKey) < 0) {
            index++;
        }
    }

    @Override
    public boolean hasNext() {
        if (index == leaf.getKeyCount() && leaves.hasNext()) {
            leaf = nextLeaf();
            index = 0;
        }
        return index < leaf.getKeyCount()
                && (toKey == null || leaf.getKey(index).compareTo(toKey) <= 0);
    }

    @Override
    public String nextKey() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        String next = leaf.getKey(index);
        if (key != null && next.compareTo(key) <= 0) {
            throw damaged("its keys are out of order", null);
        }
        key = next;
        stored = leaf.getValue(index++);
        return next;
    }

    @Override
    public byte[] stored() {
        return stored;
    }

    private Page<String, byte[]> nextLeaf() {
        try {
            return leaves.next();
        } catch (DamagedStateException | RuntimeException | AssertionError unreadable) {
            // With -ea, corruption can trip MVStore's assertions.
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
