package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.repair.RepairResult;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The peers of one simulation run. Holds each peer's disk and its most recently started process. */
final class Peers {
    private static final String HOST = "127.0.0.1";

    /** A peer's client port is its id, and its peer port is higher by this number. */
    private static final int PEER_PORT_OFFSET = 1_000;

    private final World world;
    private final SortedMap<PeerId, PeerDisk> disks = new TreeMap<>();
    private final SortedMap<PeerId, ReplicaHost> hosts = new TreeMap<>();
    private final Mesh mesh;
    private final Algorithm consensus;

    /** Starts all peers. */
    Peers(World world, int count, Algorithm consensus, int semanticsVersion) {
        this.world = world;
        this.consensus = consensus;
        this.mesh = new Mesh(world);
        SortedSet<PeerId> ids = new TreeSet<>();
        IntStream.rangeClosed(1, count).forEach(id -> ids.add(new PeerId(id)));
        ids.forEach(id -> disks.put(id, new PeerDisk(id, ids, consensus, semanticsVersion)));
        ids.forEach(this::start);
    }

    static String machine(PeerId peer) {
        return "peer " + peer;
    }

    /** The peer's entry in the member list. */
    static String memberAddress(PeerId peer) {
        return HOST + ":" + (PEER_PORT_OFFSET + peer.value()) + ":" + peer;
    }

    /** Starts an empty peer of the newest release, which waits to be made a member. */
    PeerId add() {
        PeerId id = new PeerId(disks.size() + 1);
        SortedSet<PeerId> configured = new TreeSet<>(disks.keySet());
        configured.add(id);
        disks.put(id, new PeerDisk(id, configured, consensus, SemanticsVersion.known()));
        start(id);
        return id;
    }

    PeerDisk disk(PeerId peer) {
        return Objects.requireNonNull(disks.get(peer));
    }

    List<PeerId> ids() {
        return List.copyOf(disks.keySet());
    }

    String addresses() {
        return ids().stream().map(id -> HOST + ":" + id).collect(Collectors.joining(","));
    }

    PeerId at(Address address) {
        if (!address.host().equals(HOST) || address.port() > disks.size()) {
            throw new IllegalArgumentException(
                    "no simulated peer is at " + address + ": connect to ensemble.addresses()");
        }
        return new PeerId(address.port());
    }

    ReplicaHost host(PeerId peer) {
        ReplicaHost host = hosts.get(peer);
        if (host == null) {
            throw new IllegalArgumentException("there is no peer " + peer + "; the peers are " + ids());
        }
        return host;
    }

    /** Returns the leader. If several peers claim to lead, the highest epoch wins. */
    Optional<ReplicaHost> leader() {
        return hosts.values().stream().filter(ReplicaHost::leads).max(Comparator.comparingLong(ReplicaHost::epoch));
    }

    ReplicaHost awaitLeader() {
        if (leader().isEmpty()) {
            world.runUntil("a leader (an election needs a majority of the peers)", () -> leader().isPresent());
        }
        return leader().orElseThrow();
    }

    boolean allServe() {
        return hosts.values().stream().allMatch(ReplicaHost::serves);
    }

    void kill(PeerId peer) {
        world.network().kill(host(peer).process());
    }

    /** Restarts a killed peer; has no effect on a live one. */
    void restart(PeerId peer) {
        if (host(peer).process().isTerminated()) {
            world.timeline().note(machine(peer) + " starts again");
            start(peer);
        }
    }

    private void start(PeerId peer) {
        hosts.remove(peer);
        ReplicaHost host = new ReplicaHost(world, mesh, disk(peer), repair -> restartWith(peer, repair));
        hosts.values().forEach(other -> mesh.keepLinked(host, other));
        hosts.put(peer, host);
    }

    private void restartWith(PeerId peer, RepairResult repair) {
        kill(peer);
        disk(peer).install(repair);
        restart(peer);
    }
}
