package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A read index that a leader confirms for itself covers every entry that any peer had delivered when it was requested. Clients
 * rarely notice a low index, because the leader usually applies the missing entries while it waits for the confirmation.
 */
public final class ReadIndexCoverage implements Checker {
    /** For each peer and token, the last entry that had been delivered anywhere at the time of the request. */
    private final Map<PeerId, Map<Long, Zxid>> requested = new HashMap<>();

    private Zxid delivered = Zxid.ZERO;

    /** Thrown only at the end, so that it does not hide whether the other checkers notice a stale read. */
    private @Nullable Violation first;

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        requested.remove(peer);
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        delivered = Zxid.max(delivered, entry.zxid());
    }

    @Override
    public void readIndexRequested(PeerId peer, long token) {
        requested.computeIfAbsent(peer, id -> new HashMap<>()).put(token, delivered);
    }

    @Override
    public void readIndexConfirmed(PeerId peer, long token, Zxid index) {
        Map<Long, Zxid> own = requested.get(peer);
        Zxid before = own == null ? null : own.remove(token);
        if (first == null && before != null && before.isAfter(index)) {
            first = new Violation(
                    "read index", "peer %s confirmed %s, and %s was delivered before the request", peer, index, before);
        }
    }

    @Override
    public void ended() {
        if (first != null) {
            throw first;
        }
    }
}
