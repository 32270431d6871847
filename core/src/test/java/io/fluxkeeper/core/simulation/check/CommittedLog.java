package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * I4 and I5: all peers deliver the same entries in the same order, without gaps, and zxids are contiguous within an
 * epoch. The first delivery of each entry is passed to the model.
 */
public final class CommittedLog implements Checker {
    /** Notified of the first delivery of each entry. */
    public interface First {
        void delivered(ReplicatedEntry entry);
    }

    private final TreeMap<Zxid, ReplicatedEntry> entries = new TreeMap<>();
    private final Map<PeerId, Zxid> positions = new HashMap<>();
    private final First first;

    /** Where the history starts: at zero, or at the latest restore of a backup. */
    private Zxid origin = Zxid.ZERO;

    private long originChain = ChainHash.EMPTY;

    public CommittedLog(First first) {
        this.first = first;
    }

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        if (entries.isEmpty()
                && log.membership() == Membership.NONE
                && log.base().isAfter(origin)) {
            origin = log.base();
            originChain = log.baseChain();
        }
        for (ReplicatedEntry entry : log.entries()) {
            if (!entry.zxid().isAfter(log.applied())) {
                agree(peer, entry);
            }
        }
        positions.put(peer, log.applied());
    }

    @Override
    public void installed(PeerId peer, Zxid zxid) {
        if (positions.get(peer).isAfter(zxid)) {
            throw new Violation("delivered prefix", "%s goes back from %s to %s", peer, positions.get(peer), zxid);
        }
        positions.put(peer, zxid);
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        Zxid before = positions.put(peer, entry.zxid());
        if (!entry.previous().equals(before)) {
            throw new Violation("delivered prefix", "%s hands over %s after %s", peer, entry, before);
        }
        agree(peer, entry);
    }

    private void agree(PeerId peer, ReplicatedEntry entry) {
        ReplicatedEntry known = entries.get(entry.zxid());
        if (known != null) {
            if (known.chain() != entry.chain()) {
                throw new Violation("delivered prefix", "%s hands over another entry at %s", peer, entry);
            }
            return;
        }
        Zxid last = entries.isEmpty() ? origin : entries.lastKey();
        long chain =
                entries.isEmpty() ? originChain : entries.lastEntry().getValue().chain();
        // Hash the payload again, in case it changed after the entry was created.
        if (!entry.previous().equals(last) || entry.chain() != ChainHash.extend(chain, entry.zxid(), entry.payload())) {
            throw new Violation("delivered prefix", "%s hands over %s, others end at %s", peer, entry, last);
        }
        if (!entry.zxid().follows(last)) {
            throw new Violation("contiguous zxids", "%s comes after %s", entry, last);
        }
        entries.put(entry.zxid(), entry);
        first.delivered(entry);
    }
}
