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
    /** Change log blocks from this key on were written ahead of the checkpoint: see {@link StateDelta}. */
    public String firstKeyAhead() {
        return HexFormat.of().toHexDigits(applied.value() + 1);
    }
    /** The highest key that a change log block of this checkpoint can have. */
    String lastKeyOfChanges() {
        return HexFormat.of().toHexDigits(applied.value());
    }
}
