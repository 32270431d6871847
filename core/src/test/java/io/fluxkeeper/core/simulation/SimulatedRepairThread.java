package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.repair.RepairDirectory;
import io.fluxkeeper.core.repair.RepairPolicy;
import io.fluxkeeper.core.repair.RepairResponder;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.repair.RepairSource;
import io.fluxkeeper.core.store.StateChunk;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the {@link RepairPolicy} for one process of a simulated peer. */
final class SimulatedRepairThread implements RepairPolicy.Peer {
    /** Much shorter than in the server, so that repairs race with elections. */
    private static final int CHECK_TICKS = 3;

    private static final int PAGE_BYTES = 500;

    private final Simulation simulation;
    private final SimulatedPeer peer;
    private final RepairPolicy policy;
    private long ticks;

    /** @param linked a live view of the peers that this one is linked to */
    SimulatedRepairThread(Simulation simulation, SimulatedPeer peer, boolean acceptsLoss, Collection<PeerId> linked) {
        this.simulation = simulation;
        this.peer = peer;
        SimulatedDisk disk = peer.disk();
        this.policy = new RepairPolicy(
                new RepairDirectory(disk.files(), disk.states(), peer.id, simulation.algorithm(), acceptsLoss),
                this,
                sourceOf(peer),
                () -> sources(linked),
                warning -> peer.event(15, () -> warning));
    }

    void tick() {
        if (++ticks % CHECK_TICKS == 0) {
            policy.check();
        }
    }

    private SortedMap<PeerId, RepairSource> sources(Collection<PeerId> linked) {
        SortedMap<PeerId, RepairSource> sources = new TreeMap<>();
        linked.stream()
                .map(simulation::peer)
                .filter(other -> other.isUp() && !other.isPaused())
                .forEach(other -> sources.put(other.id, sourceOf(other)));
        return sources;
    }

    private static RepairSource sourceOf(SimulatedPeer peer) {
        RepairResponder responder =
                new RepairResponder(peer.disk().files(), peer.disk().states(), peer.id, PAGE_BYTES);
        return new RepairSource(request -> responder.answer(peer.transfers().store(), request));
    }

    @Override
    public Membership membership() {
        return peer.view().status().membership();
    }

    @Override
    public Zxid applied() {
        return peer.applied();
    }

    @Override
    public boolean hasLeader() {
        return peer.view().status().leader() != null;
    }

    @Override
    public boolean isServing() {
        return peer.view().status().serving();
    }

    @Override
    public List<String> missingBlocks() {
        return peer.transfers().store().missingBlocks();
    }

    @Override
    public void offerBlocks(StateChunk blocks) {
        peer.later(1, () -> peer.transfers().offerBlocks(blocks));
    }

    @Override
    public void restart(RepairResult repaired) {
        simulation.faults().restart(peer.id, 1);
        peer.trying(() -> {
            boolean installed = peer.disk().install(repaired);
            peer.event(installed ? 13 : 14, () -> installed ? "is repaired" : "has moved on, and drops its repair");
        });
    }
}
