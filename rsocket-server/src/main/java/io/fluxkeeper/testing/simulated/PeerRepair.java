package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.repair.RepairDirectory;
import io.fluxkeeper.core.repair.RepairPolicy;
import io.fluxkeeper.core.repair.RepairResponder;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.repair.RepairSource;
import io.fluxkeeper.core.store.StateChunk;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Does the work of a real server's repair thread for one process of a simulated peer. */
final class PeerRepair implements RepairPolicy.Peer {

    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final ReplicaHost host;
    private final Mesh mesh;
    private final Consumer<RepairResult> restart;
    private final RepairSource source;
    private final RepairPolicy policy;

    PeerRepair(ReplicaHost host, Mesh mesh, RepairDirectory directory, Consumer<RepairResult> restart) {
        this.host = host;
        this.mesh = mesh;
        this.restart = restart;
        RepairResponder responder = new RepairResponder(
                directory.files(), directory.states(), directory.self(), RepairResponder.PAGE_BYTES);
        this.source = new RepairSource(request -> responder.answer(host.store(), request));
        this.policy = new RepairPolicy(directory, this, source, this::sources, host::warn);
    }

    void scheduleCheck() {
        host.process().after(CHECK_NANOS, () -> {
            policy.check();
            scheduleCheck();
        });
    }

    private SortedMap<PeerId, RepairSource> sources() {
        SortedMap<PeerId, RepairSource> sources = new TreeMap<>();
        mesh.partners(host).forEach(partner -> sources.put(partner.id(), partner.repair().source));
        return sources;
    }

    @Override
    public Membership membership() {
        return host.status().membership();
    }

    @Override
    public Zxid applied() {
        return host.lastApplied();
    }

    @Override
    public boolean hasLeader() {
        return host.status().leader() != null;
    }

    @Override
    public boolean isServing() {
        return host.serves();
    }

    @Override
    public List<String> missingBlocks() {
        return host.store().missingBlocks();
    }

    @Override
    public void offerBlocks(StateChunk blocks) {
        host.offerBlocks(blocks);
    }

    @Override
    public void restart(RepairResult repaired) {
        restart.accept(repaired);
    }
}
