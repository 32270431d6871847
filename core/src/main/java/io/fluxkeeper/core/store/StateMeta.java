package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Zxid;
import java.util.HexFormat;

/**
 * Identifies a checkpoint.
 *
 * @param applied the last transaction included
 * @param chain the chain hash at that transaction
 * @param digest the order-independent digest of all tables, computed by the state machine
 */
public record StateMeta(Zxid applied, long chain, long digest) {
    /**
     * Returns the lower bound for the keys of change log blocks that start after this checkpoint. The store can already
     * hold such blocks, because a {@link StateDelta} may write them early to free heap.
     */
    public String firstKeyAhead() {
        return HexFormat.of().toHexDigits(applied.value() + 1);
    }
    /** The highest key that a change log block of this checkpoint can have. */
    String lastChangeLogKey() {
        return HexFormat.of().toHexDigits(applied.value());
    }
}
