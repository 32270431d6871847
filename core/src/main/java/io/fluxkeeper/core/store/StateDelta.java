package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes made by the transactions since the previous delta, in order. Repeated changes of a key may be merged.
 *
 * @param applied the last transaction included
 * @param chain the chain hash at that transaction
 * @param digest the digest of the whole state after that transaction
 * @param loggedBytes the journal size of these transactions, which a restart must replay until they are checkpointed
 * @param rowsMax the maximum number of changed znode rows in a checkpoint that combines this delta with earlier ones;
 *     limits the checkpoint's heap use
 * @param ahead usually null. If set, the delta contains only blocks of the change log and the undo log up to this zxid, which
 *     are written early to free heap. In that case {@code applied} is the same as in the previous delta. Such blocks are readable
 *     at once, but become part of the state only when a later checkpoint covers them
 */
public record StateDelta(
        Zxid applied,
        long chain,
        long digest,
        List<StateChange> changes,
        long loggedBytes,
        int rowsMax,
        @Nullable Zxid ahead) {
    /** Creates a delta whose journal size is negligible. */
    public StateDelta(Zxid applied, long chain, long digest, List<StateChange> changes) {
        this(applied, chain, digest, changes, 0, Integer.MAX_VALUE, null);
    }
}
