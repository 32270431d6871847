package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import java.util.Collection;
import java.util.List;

/** Says what the present faults still allow. A link is sound if it delivers at full speed in both directions. */
record Reachability(Network network, Peers peers) {

    /**
     * Whether some voter has sound links to a majority of every voter set. A peer counts if it runs and has kept its vote,
     * however far it lags and whatever is damaged in its file.
     */
    boolean hasMajority(Collection<List<PeerId>> voterSets) {
        return peers.ids().stream()
                .anyMatch(peer -> votes(peer)
                        && voterSets.stream()
                                .allMatch(voters -> voters.contains(peer) && reachesMajority(peer, voters)));
    }

    private boolean reachesMajority(PeerId peer, List<PeerId> voters) {
        return voters.stream()
                        .filter(voter -> votes(voter) && isSound(Peers.machine(peer), voter))
                        .count()
                > voters.size() / 2;
    }

    private boolean votes(PeerId peer) {
        ReplicaHost host = peers.host(peer);
        return host.process().isRunning() && host.status().membership() == Membership.FOUNDED;
    }

    /** Whether sound links lead from the process through a serving peer to the leader. */
    boolean reachesServingPeer(SimulatedProcess process) {
        PeerId leader = peers.leader().map(ReplicaHost::id).orElse(null);
        return leader != null
                && process.loop().isRunning()
                && peers.ids().stream()
                        .anyMatch(peer -> peers.host(peer).serves()
                                && isSound(process.name(), peer)
                                && isSound(Peers.machine(leader), peer));
    }

    boolean hasSlowLink(SimulatedProcess process) {
        return peers.ids().stream().anyMatch(peer -> trickles(process.name(), Peers.machine(peer)));
    }

    private boolean isSound(String machine, PeerId peer) {
        String other = Peers.machine(peer);
        return machine.equals(other)
                ? !network.isCutOff(other)
                : network.connects(machine, other) && !trickles(machine, other);
    }

    private boolean trickles(String one, String other) {
        return network.trickleNanos(one, other) > 0 || network.trickleNanos(other, one) > 0;
    }
}
