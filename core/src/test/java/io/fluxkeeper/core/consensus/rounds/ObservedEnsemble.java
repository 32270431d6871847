package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.paxos.PaxosCluster;
import io.fluxkeeper.core.consensus.zab.ZabCluster;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Sets up an ensemble in which every peer that is not a voter is an observer. */
final class ObservedEnsemble {
    private ObservedEnsemble() {}

    /** Returns an ensemble in which all peers serve, and the first {@code voters} peers vote. */
    static BroadcastCluster serving(Algorithm algorithm, int peers, int voters, long seed) {
        BroadcastCluster cluster = algorithm == Algorithm.ZAB ? new ZabCluster(peers) : new PaxosCluster(peers, seed);
        SortedSet<PeerId> first = new TreeSet<>(cluster.ids.subList(0, voters));
        for (BroadcastHost host : cluster.hosts()) {
            if (first.contains(host.id())) {
                host.configure(first);
                host.start();
            }
        }
        cluster.runUntil(
                "the voters serve", () -> first.stream().map(cluster::host).allMatch(BroadcastHost::isServing));
        for (BroadcastHost host : cluster.hosts()) {
            if (!host.isUp()) {
                host.start();
            }
            storeMemberList(cluster, host, first);
        }
        cluster.runUntil(
                "the observers serve",
                () -> cluster.allServe()
                        && cluster.hosts().stream().allMatch(host -> host.disk().membership() == Membership.FOUNDED));
        return cluster;
    }

    /** Passes the member list to the peer, as if its replica had read the list from the tree. */
    static void storeMemberList(BroadcastCluster cluster, BroadcastHost host, SortedSet<PeerId> voters) {
        TreeMap<PeerId, String> addresses = new TreeMap<>();
        cluster.ids.forEach(id -> addresses.put(id, "peer" + id + ":1:2"));
        host.handle(new Input.MemberListStored(voters, addresses));
    }

    /** The leader, then the other voters, then the observers. */
    static List<BroadcastHost> byRole(BroadcastCluster cluster) {
        return Stream.concat(Stream.of(cluster.leader()), cluster.followers().stream())
                .toList();
    }

    static boolean hasCommitted(BroadcastHost host, Set<PeerId> voters) {
        JointConfig known = host.disk().memory().members();
        return known != null
                && known.proposed().isEmpty()
                && known.committed().peers().equals(voters);
    }
}
