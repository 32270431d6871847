package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Zab: an entry that is proposed and committed in one joint configuration is on a majority of each voter set. {@link
 * CommittedIsDurable} cannot tell, because the new voters can decide without the entry only once the change is committed.
 */
public final class JointQuorums implements Checker {
    private record Proposal(PeerId leader, JointConfig members) {}

    private final Map<PeerId, ? extends Disk> disks;
    private final Map<Zxid, Proposal> undelivered = new HashMap<>();

    public JointQuorums(Map<PeerId, ? extends Disk> disks) {
        this.disks = disks;
    }

    @Override
    public void proposed(PeerId leader, Zxid zxid, JointConfig members) {
        if (!members.proposed().isEmpty()) {
            undelivered.put(zxid, new Proposal(leader, members));
        }
    }

    @Override
    public void knows(PeerId peer, JointConfig members) {
        undelivered
                .values()
                .removeIf(proposal ->
                        proposal.leader().equals(peer) && !proposal.members().equals(members));
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        Proposal proposal = undelivered.remove(entry.zxid());
        if (proposal == null || disks.get(peer).acceptedEpoch() != entry.zxid().epoch()) {
            return; // a later leader may have another configuration
        }
        List<PeerId> holders = disks.keySet().stream()
                .filter(id -> disks.get(id).holds(entry) || disks.get(id).lost(entry))
                .toList();
        if (!Majorities.areReached(Majorities.demanded(List.of(proposal.members())), holders)) {
            throw new Violation(
                    "committed is durable",
                    "%s applies %s, which only %s of %s have on disk",
                    peer,
                    entry,
                    holders,
                    proposal.members());
        }
    }
}
