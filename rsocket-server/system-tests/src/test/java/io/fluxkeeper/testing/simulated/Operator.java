package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Changes the members of a simulated ensemble. */
final class Operator {

    private Operator() {}

    /** The entries of a member list. */
    static Map<Integer, String> members(Collection<PeerId> voters, Collection<PeerId> observers) {
        Map<Integer, String> members = new TreeMap<>();
        voters.forEach(peer -> members.put(peer.value(), Peers.memberAddress(peer) + ":voter"));
        observers.forEach(peer -> members.put(peer.value(), Peers.memberAddress(peer) + ":observer"));
        return members;
    }

    /** Replaces all members, and waits until exactly these peers serve. */
    static void moveTo(SimulatedEnsemble ensemble, List<PeerId> voters, List<PeerId> observers) {
        ensemble.await(ensemble.client().admin().members().replace(members(voters, observers)));
        ensemble.runUntil(() -> ensemble.peers().stream()
                .allMatch(peer ->
                        ensemble.hosts().host(peer).serves() == (voters.contains(peer) || observers.contains(peer))));
    }

    static List<PeerId> startPeers(SimulatedEnsemble ensemble, int count) {
        return Stream.generate(ensemble.hosts()::add).limit(count).toList();
    }

    static String addressOf(SimulatedEnsemble ensemble, PeerId peer) {
        return ensemble.addresses().split(",", -1)[peer.value() - 1];
    }
}
