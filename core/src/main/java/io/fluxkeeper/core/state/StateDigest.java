package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;

/** The digest of a state from its rows, in whatever order, without building the state. */
public final class StateDigest {
    private long value;

    /** @throws io.fluxkeeper.core.binary.MalformedBytesException if a row of the change log is none */
    public void accept(StateChunk chunk) {
        if (chunk.table() == StateTable.VALUES) {
            return; // they count by their names, in the other rows
        }
        for (int row = 0; row < chunk.keys().size(); row++) {
            String key = chunk.keys().get(row);
            byte[] bytes = chunk.values().get(row);
            value += chunk.table() == StateTable.CHANGES
                    ? StateRows.hashOfBlock(key, bytes)
                    : RowHash.ofRow(RowHash.ofKey(chunk.table(), key), bytes, bytes.length);
        }
    }

    /** Of all rows so far; that of {@link io.fluxkeeper.core.store.StateMeta} once they are all. */
    public long value() {
        return value;
    }
}
