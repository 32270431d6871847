package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Some rows of the state in memory, for a new state file. All slices from {@link Position#START} on, together with the
 * changes made in between, give the whole state.
 *
 * @param storedBlocks the hashes of the change log blocks and undo blocks that are no longer in memory, by key
 * @param next where the next slice starts; null after the last one
 */
public record StateSlice(
        Position from,
        List<StateChange> rows,
        Map<String, Long> storedBlocks,
        @Nullable Position next) {
    /**
     * A place in the scan.
     *
     * @param after the last session id or path that was read; null at the start of the table
     */
    public record Position(StateTable table, @Nullable String after) {
        public static final Position START = new Position(StateTable.CHANGES, null);

        /** Marks a slice that is no part of the scan, and holds placeholders for missing blocks. */
        public static final Position PLACEHOLDERS = new Position(StateTable.UNDO, null);
    }
}
