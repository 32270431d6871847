package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Damages the state files of running peers, which must replace them without a restart. */
final class RunningDamage {
    static final String CHECKER = "running peers repair";

    private static final int ALARM_TICKS = 15;
    private static final long CHANGE_LOG_BYTES = 64 << 10;
    private static final int TICKS_MAX = 4_000;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean damagesAll;
    private final boolean rewrites;

    RunningDamage(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 67);
        this.rewrites = simulation.has(Scenario.RUNNING_DAMAGE) || simulation.has(Scenario.DAMAGE_WITHOUT_QUORUM);
        this.damagesAll = simulation.has(Scenario.RUNNING_DAMAGE);
    }

    /** Limits the size of the change log, so that shortening it drops blocks of a log as small as a run's. */
    EnsembleSettings founding(EnsembleSettings usual) {
        Map<String, Long> settings = usual.byName();
        settings.put("changeLogBytesMax", CHANGE_LOG_BYTES);
        return rewrites ? EnsembleSettings.ofNames(settings) : usual;
    }

    /**
     * Starts rewrites among the other faults. The file stays intact, so a crash in the middle of a rewrite must not
     * cost the peer its vote.
     */
    void causeFalseAlarm() {
        List<SimulatedPeer> up = simulation.peersUp();
        if (rewrites && !up.isEmpty() && random.nextInt(ALARM_TICKS) == 0) {
            up.get(random.nextInt(up.size())).transfers().store().reportDamage("false alarm");
        }
    }

    /** Damages all peers at once. Requires an ensemble without other faults. */
    void run() {
        if (!damagesAll) {
            return;
        }
        List<SimulatedPeer> peers = simulation.peers();
        awaitRepairs(peers);
        simulation.trace().event("phase", 21, () -> "the state files of all running peers are damaged");
        List<Integer> processes = peers.stream().map(SimulatedPeer::incarnation).toList();
        SimulatedPeer keepsBlocks = random.nextBoolean() ? peers.get(random.nextInt(peers.size())) : null;
        int truncations = simulation.model().truncations();
        for (SimulatedPeer peer : peers) {
            damage(peer, peer != keepsBlocks);
            peer.trying(peer.transfers()::scrub);
        }
        awaitRepairs(peers);
        if (!peers.stream().map(SimulatedPeer::incarnation).toList().equals(processes)) {
            throw new Violation(CHECKER, "a peer has restarted");
        }
        if (keepsBlocks != null && simulation.model().truncations() != truncations) {
            throw new Violation(CHECKER, "a log was shortened although %s had all of it", keepsBlocks.id);
        }
        peers.forEach(this::requireIntactFile);
    }

    private void damage(SimulatedPeer peer, boolean includingBlocks) {
        peer.transfers().checkpoint();
        VersionedStateFiles states = peer.disk().states();
        String file = peer.transfers().store().fileName();
        for (StateTable table : StateTable.STORED) {
            List<String> keys = states.keys(file, table);
            // Shortening the log keeps its end, which production always has in memory.
            int blocks = table == StateTable.CHANGES ? keys.size() / 2 : keys.size();
            int count = table != StateTable.CHANGES && table != StateTable.UNDO
                    ? keys.size()
                    : includingBlocks ? blocks : 0;
            for (String key : keys.subList(0, count)) {
                if (random.nextInt(3) == 0) {
                    states.flipBit(file, table, key);
                }
            }
        }
    }

    private void awaitRepairs(List<SimulatedPeer> peers) {
        for (int i = 0;
                peers.stream()
                        .anyMatch(
                                peer -> !peer.isUp() || peer.transfers().store().isDamaged());
                i++) {
            if (i == TICKS_MAX) {
                throw new Violation(CHECKER, "a state file is still damaged after %s ticks", TICKS_MAX);
            }
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }

    private void requireIntactFile(SimulatedPeer peer) {
        StateMachine.Loader loader = StateMachine.loader(simulation.founding());
        try (StateStore file =
                peer.disk().states().copy().open(peer.transfers().store().fileName())) {
            file.load(loader);
            loader.finish(file.meta());
        } catch (IOException unusable) {
            throw new Violation(CHECKER, "%s could not start from its state file: %s", peer.id, unusable);
        }
    }
}
