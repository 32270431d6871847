package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Zxid;
import java.util.List;

/**
 * What the transactions since the last delta changed, in order: many changes of one key may be folded into the last.
 *
 * @param applied the last transaction in it
 * @param chain the chain at that transaction
 * @param digest the digest of the whole state after it
 * @param loggedBytes of those transactions in the journal, from where a start reads them until they are committed
 */
public record StateDelta(Zxid applied, long chain, long digest, List<StateChange> changes, long loggedBytes) {
    /** Of transactions that take no room worth counting. */
    public StateDelta(Zxid applied, long chain, long digest, List<StateChange> changes) {
        this(applied, chain, digest, changes, 0);
    }
}
