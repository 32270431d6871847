package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Connectivity;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Majorities;
import io.fluxkeeper.core.simulation.check.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * The liveness mode: after the fault phase has left its leader and its lagging logs, some links stay down. If any voter
 * still reaches a quorum, writes must commit within a bound. Consecutive seeds go through all connectivity graphs.
 */
final class LastingPartitions {
    /** Ten election timeouts, which leaves time for a snapshot transfer on slow disks. */
    private static final int COMMIT_TICKS_MAX = 300;

    private static final int SESSION_MILLIS = 1_000;

    private final Simulation simulation;
    private final Connectivity graph;
    private boolean committed;

    LastingPartitions(Simulation simulation, long seed) {
        this.simulation = simulation;
        graph = graphOf(seed);
    }

    static Connectivity graphOf(long seed) {
        int index = (int)
                ((seed - Scenario.LASTING_PARTITIONS.firstSeed()) % (Connectivity.count(3) + Connectivity.count(5)));
        // The odd factor permutes the graphs, so that a few consecutive seeds already have very different ones.
        return index < Connectivity.count(3)
                ? new Connectivity(3, index)
                : new Connectivity(5, index * 411 % Connectivity.count(5));
    }

    /** Cuts the links, and runs until a new entry is committed. The caller heals the network afterwards. */
    void run() {
        simulation.trace().event("phase", 9, () -> "only these links remain: " + graph);
        for (PeerId from : simulation.ids()) {
            for (PeerId to : simulation.ids()) {
                if (!graph.links(from, to)) {
                    simulation.network().block(from, to);
                }
            }
        }
        simulation.network().cutBlocked();
        List<PeerId> voters = simulation.peers().stream()
                .filter(peer -> !peer.isDamaged() && peer.disk().membership() == Membership.FOUNDED)
                .map(peer -> peer.id)
                .toList();
        boolean possible = voters.stream().anyMatch(peer -> reachesQuorum(peer, voters));
        for (int ticks = 0; !committed; ticks++) {
            if (ticks == COMMIT_TICKS_MAX) {
                if (possible) {
                    throw new Violation("liveness", "no write committed in %s ticks with the links %s", ticks, graph);
                }
                return;
            }
            simulation.peersUp().stream()
                    .filter(peer -> peer.view().status().role() == Role.LEADING
                            && peer.view().status().serving())
                    .forEach(this::openSessionAt);
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }

    /** The voters may still be changing, so the peer must be able to lead every voter set that is in use or wanted. */
    private boolean reachesQuorum(PeerId peer, List<PeerId> voters) {
        List<VoterSet> sets = new ArrayList<>(simulation.writtenMembers().voterSets());
        sets.add(VoterSet.initial(simulation.ids()));
        List<PeerId> reached = voters.stream()
                .filter(other -> other.equals(peer) || graph.links(peer, other))
                .toList();
        return sets.stream().allMatch(set -> set.peers().contains(peer)) && Majorities.areReached(sets, reached);
    }

    /** Opening a session is a write. */
    private void openSessionAt(SimulatedPeer peer) {
        peer.take(new ReplicaInput.Requested(
                simulation.nextConnection(),
                (reply, applied) -> committed |= reply instanceof ServerReply.SessionOpened,
                new ClientRequest.OpenSession(SESSION_MILLIS, null, null, Zxid.ZERO),
                new byte[16],
                List.of()));
    }
}
