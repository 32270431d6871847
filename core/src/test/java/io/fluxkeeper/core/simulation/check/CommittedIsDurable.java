package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** I3: a delivered entry is on the peer's own disk, and on enough voters' disks to intersect every quorum. */
public final class CommittedIsDurable implements Checker {
    private final Map<PeerId, ? extends Disk> disks;
    private Zxid last = Zxid.ZERO;

    public CommittedIsDurable(Map<PeerId, ? extends Disk> disks) {
        this.disks = disks;
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        if (!disks.get(peer).holds(entry)) {
            throw new Violation("durable before applied", "%s applies %s, which it has not on disk", peer, entry);
        }
        if (!entry.zxid().isAfter(last)) {
            return;
        }
        last = entry.zxid();
        Map<PeerId, Collection<JointConfig>> others = new TreeMap<>();
        disks.forEach((id, disk) -> {
            boolean holds = disk.membership() == Membership.FOUNDED ? disk.holds(entry) : disk.lost(entry);
            if (!holds) {
                others.put(id, disk.members());
            }
        });
        Set<PeerId> ignorant = Majorities.quorumAmong(others);
        if (ignorant != null) {
            throw new Violation(
                    "committed is durable",
                    "%s applies %s, which %s have not on disk, and they could decide without it",
                    peer,
                    entry,
                    ignorant);
        }
    }
}
