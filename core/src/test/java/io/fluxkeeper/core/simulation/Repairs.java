package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.repair.DirectoryRepair;
import io.fluxkeeper.core.repair.RepairResponder;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.repair.RepairSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a simulated peer's state file and journal from its linked peers, as the server's {@code RepairThread} does.
 */
final class Repairs {

    /** Much shorter than in the server, so that repairs race with elections. */
    private static final int LEADERLESS_TICKS = 8;

    private static final int PAGE_BYTES = 500;

    private final Simulation simulation;
    private final SimulatedPeer peer;
    private boolean mayHaveDamagedJournal = true;
    private int leaderlessTicks;

    Repairs(Simulation simulation, SimulatedPeer peer) {
        this.simulation = simulation;
        this.peer = peer;
    }

    /** @return the repair to install when the peer restarts; null if no restart is needed */
    @Nullable RepairResult tick(Effect.Status status, Collection<PeerId> linked) throws IOException {
        SimulatedDisk disk = peer.disk();
        if (status.membership() == Membership.FOUNDED && status.serving() && mayHaveDamagedJournal) {
            new DamagedJournal(disk.files()).discard();
            mayHaveDamagedJournal = false;
        }
        leaderlessTicks = status.leader() == null ? leaderlessTicks + 1 : 0;
        if (status.membership() != Membership.LEARNER || leaderlessTicks < LEADERLESS_TICKS || !canRepair(peer)) {
            return null;
        }
        leaderlessTicks = 0;
        DirectoryRepair repair = DirectoryRepair.of(disk.files(), disk.states(), peer.id, simulation.algorithm());
        if (repair == null) {
            return null;
        }
        List<RepairSource> sources = new ArrayList<>(List.of(sourceOf(peer)));
        linked.stream().map(simulation::peer).filter(Repairs::canRepair).forEach(other -> sources.add(sourceOf(other)));
        return repair.attempt(sources);
    }

    private static boolean canRepair(SimulatedPeer peer) {
        return peer.isUp() && !peer.isPaused() && peer.knows() >= SemanticsVersion.REPAIR;
    }

    private static RepairSource sourceOf(SimulatedPeer peer) {
        RepairResponder responder =
                new RepairResponder(peer.disk().files(), peer.disk().states(), peer.id, PAGE_BYTES);
        return new RepairSource(request -> responder.answer(peer.transfers().store(), request));
    }
}
