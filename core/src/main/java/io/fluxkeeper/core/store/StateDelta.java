package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the transactions since the last delta changed, in order: many changes of one key may be folded into the last.
 *
 * @param applied the last transaction in it
 * @param chain the chain at that transaction
 * @param digest the digest of the whole state after it
 * @param loggedBytes of those transactions in the journal, from where a start reads them until they are committed
 * @param ahead null as a rule. Else the position is that of the delta before, and the changes are full blocks of the change
 *     log from behind it up to this transaction: to be committed now, so that they leave the heap while the rows wait. They
 *     can be read, and are no part of a state before its position has passed them
 */
public record StateDelta(
        Zxid applied,
        long chain,
        long digest,
        List<StateChange> changes,
        long loggedBytes,
        @Nullable Zxid ahead) {
    /** Of transactions that take no room worth counting. */
    public StateDelta(Zxid applied, long chain, long digest, List<StateChange> changes) {
        this(applied, chain, digest, changes, 0, null);
    }
}
