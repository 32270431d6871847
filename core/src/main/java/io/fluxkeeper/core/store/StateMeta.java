package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a checkpoint.
 *
 * @param applied the last transaction included
 * @param chain the chain hash at that transaction
 * @param digest the order-independent digest of all tables, computed by the state machine
 */
public record StateMeta(Zxid applied, long chain, long digest) {
    /**
     * Returns a string that sorts after this checkpoint's keys in the table, and before the blocks of later transactions; null if
     * the table has no blocks. The store can already hold such blocks, because a {@link StateDelta} may write them early to free heap.
     */
    public @Nullable String endOf(StateTable table) {
        String zxid = HexFormat.of().toHexDigits(applied.value()) + '~';
        return switch (table) {
            case CHANGES -> zxid;
            case UNDO -> StateTable.UNDO_BLOCK_PREFIX + zxid;
            default -> null;
        };
    }

    /** The journal may have been trimmed up to the previous checkpoint, so an older state could not be brought up to date. */
    void checkFollows(StateMeta previous, String fileName) {
        Invariant.check(
                !previous.applied.isAfter(applied),
                "the checkpoint in %s must not move backwards from %s to %s",
                fileName,
                previous,
                this);
    }
}
