package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.TreeMap;

/** I3: every entry that any peer has applied is in the initial log of every later leader. */
public final class LeaderCompleteness implements Checker {
    private final TreeMap<PeerId, Zxid> broughtBy = new TreeMap<>();

    /** The last zxid with which each epoch's leader started. */
    private final TreeMap<Long, Zxid> begins = new TreeMap<>();

    /** The last transaction of each epoch that any peer has applied. */
    private final TreeMap<Long, Zxid> applied = new TreeMap<>();

    @Override
    public void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {
        if (status.role() == Role.LEADING && !status.serving()) {
            broughtBy.put(peer, lastLogged);
        } else if (status.role() == Role.LEADING) {
            Zxid begin = broughtBy.get(peer);
            begins.put(status.epoch(), begin);
            applied.headMap(status.epoch()).values().forEach(zxid -> check(peer, zxid, status.epoch(), begin));
        }
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        Zxid zxid = entry.zxid();
        if (applied.merge(zxid.epoch(), zxid, Zxid::max).equals(zxid)) {
            begins.tailMap(zxid.epoch(), false).forEach((epoch, begin) -> check(peer, zxid, epoch, begin));
        }
    }

    private static void check(PeerId peer, Zxid zxid, long epoch, Zxid begin) {
        if (zxid.isAfter(begin)) {
            throw new Violation(
                    "leader completeness",
                    "%s was applied, and epoch %s began after %s (peer %s)",
                    zxid,
                    epoch,
                    begin,
                    peer);
        }
    }
}
