package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateTable;

/**
 * A delta with the sizes that limit a checkpoint and the host's queue, counted once.
 *
 * @param znodes the number of changed znode rows
 * @param bytes the size of all changed keys and rows
 */
public record SizedDelta(StateDelta delta, int znodes, long bytes) {
    public static SizedDelta of(StateDelta delta) {
        long bytes = 0;
        int znodes = 0;
        for (StateChange change : delta.changes()) {
            znodes += change.table() == StateTable.ZNODES ? 1 : 0;
            bytes += change.key().length() + change.bytes();
        }
        return new SizedDelta(delta, znodes, bytes);
    }
}
