package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Zxid;
import java.util.HexFormat;

/**
 * Says what a version of the state is.
 *
 * @param applied the last transaction in it
 * @param chain the chain at that transaction
 * @param digest the order-independent digest of all tables, as the state machine computes it
 */
public record StateMeta(Zxid applied, long chain, long digest) {
    /** Blocks of the change log from this key on were written ahead: see {@link StateDelta}. */
    public String firstKeyAhead() {
        return HexFormat.of().toHexDigits(applied.value() + 1);
    }
    /** No block of this state has a higher key. */
    String lastKeyOfChanges() {
        return HexFormat.of().toHexDigits(applied.value());
    }
}
