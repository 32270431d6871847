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
 * @param ahead usually null. If set, the delta keeps the previous delta's position and holds only full change log
 *     blocks up to this zxid. They are committed early to free heap while the other rows wait. Such blocks are
 *     readable, but become part of the state only when a checkpoint passes them
 */
public record StateDelta(
        Zxid applied,
        long chain,
        long digest,
        List<StateChange> changes,
        long loggedBytes,
        @Nullable Zxid ahead) {
    /** Creates a delta whose journal size is negligible. */
    public StateDelta(Zxid applied, long chain, long digest, List<StateChange> changes) {
        this(applied, chain, digest, changes, 0, null);
    }
}
