package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.undo.UndoLog;
import org.jspecify.annotations.Nullable;

/** Computes a state's digest from its rows, in any order, without loading the state. */
public final class StateDigest {
    private long value;

    /** @throws io.fluxkeeper.core.binary.MalformedBytesException if a change log row is malformed */
    public void accept(StateChunk chunk) {
        if (chunk.table() == StateTable.VALUES) {
            return; // blobs are covered by their references in other rows
        }
        for (int row = 0; row < chunk.keys().size(); row++) {
            value += hashOf(chunk.table(), chunk.keys().get(row), chunk.values().get(row));
        }
    }

    /** Accounts for a changed row. Null stands for an absent row. */
    public void replace(StateTable table, String storedKey, byte @Nullable [] before, byte @Nullable [] after) {
        value += (after == null ? 0 : hashOf(table, storedKey, after))
                - (before == null ? 0 : hashOf(table, storedKey, before));
    }

    /** One row's share of the digest. */
    public static long hashOf(StateTable table, String storedKey, byte[] row) {
        if ((table == StateTable.UNDO || table == StateTable.CHANGES) && BlockPlaceholder.matches(row)) {
            return BlockPlaceholder.hashOf(row);
        }
        if (table == StateTable.UNDO) {
            return UndoLog.hashOf(storedKey, row, StateRows::hashOfUndo);
        }
        return table == StateTable.CHANGES
                ? StateRows.hashOfBlock(storedKey, row)
                : RowHash.ofRow(RowHash.ofKey(table, storedKey), row, row.length);
    }

    /**
     * The digest of the rows so far. After the last row it equals the one in
     * {@link io.fluxkeeper.core.store.StateMeta}.
     */
    public long value() {
        return value;
    }
}
