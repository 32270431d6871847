package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;

/** Computes a state's digest from its rows, in any order, without loading the state. */
public final class StateDigest {
    private long value;

    /** @throws io.fluxkeeper.core.binary.MalformedBytesException if a change log row is malformed */
    public void accept(StateChunk chunk) {
        if (chunk.table() == StateTable.VALUES) {
            return; // blobs are covered by their references in other rows
        }
        for (int row = 0; row < chunk.keys().size(); row++) {
            String key = chunk.keys().get(row);
            byte[] bytes = chunk.values().get(row);
            value += chunk.table() == StateTable.CHANGES
                    ? StateRows.hashOfBlock(key, bytes)
                    : RowHash.ofRow(RowHash.ofKey(chunk.table(), key), bytes, bytes.length);
        }
    }

    /**
     * The digest of the rows so far. After the last row it equals the one in
     * {@link io.fluxkeeper.core.store.StateMeta}.
     */
    public long value() {
        return value;
    }
}
