package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.simulation.check.EqualDigests;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.MemberList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Damages the same znode on all peers. No peer may serve without it until the operator restarts one with {@code
 * --accept-loss}. Then all must serve again, with every other znode. The history changes, so the run ends here.
 */
final class LostRow {
    private static final String SILENT = "no silent loss";
    private static final String HEALS = "accepted loss heals";
    private static final int WAIT_TICKS = 150;
    private static final int TICKS_MAX = 3_000;

    private final Simulation simulation;
    private final SplittableRandom random;

    LostRow(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 61);
    }

    /** Requires an ensemble without clients, whose peers all have the same checkpoint. */
    void run() {
        if (simulation.model().last().equals(Zxid.ZERO)) {
            return; // the first rows are stored with the first transaction, so there is no row to lose
        }
        List<SimulatedPeer> peers = simulation.peers();
        SortedSet<String> before = lastingZnodes(peers.get(0));
        String victim = List.copyOf(before).get(random.nextInt(before.size()));
        for (SimulatedPeer peer : peers) {
            simulation.faults().crash(peer.id, false);
            peer.markDamaged();
            VersionedStateFiles states = peer.disk().states();
            states.flipBit(states.names().get(0), StateTable.ZNODES, StateTable.ZNODES.storedKey(victim));
        }
        for (int i = 0; i < WAIT_TICKS; i++) {
            tick();
        }
        if (peers.stream().anyMatch(LostRow::serves)) { // a journal that still has the whole log makes up for the row
            awaitAllServing();
            requireOnAllPeers(SILENT, before);
            return;
        }
        if (victim.equals(StateTable.ZNODES.storedKey(MemberList.PATH))) {
            simulation.relocations().end(); // without the list, the flags say who the members are
        }
        SimulatedPeer chosen = peers.get(random.nextInt(peers.size()));
        if (simulation.acceptedLoss().removeStaleFlags()) { // a flag that was already used needs one start without it
            simulation.faults().restart(chosen.id, 1);
            for (int i = 0; i < WAIT_TICKS; i++) {
                tick();
            }
        }
        simulation.acceptedLoss().acceptAt(chosen.id);
        simulation.faults().restart(chosen.id, 1);
        await(() -> peers.stream().allMatch(LostRow::isSettled) || hasDiverged(chosen));
        if (hasDiverged(chosen)) {
            // The placeholder for an unused built-in znode equals the lost row, so the other peers have repaired
            // themselves completely from the salvaged file. The operator follows the chosen peer's advice.
            simulation.faults().restart(chosen.id, 1);
            chosen.loseDirectory();
            awaitAllServing();
        } else {
            before.remove(victim);
        }
        requireOnAllPeers(HEALS, before);
        simulation.acceptedLoss().salvaged();
    }

    private void requireOnAllPeers(String checker, SortedSet<String> expected) {
        // Until now, a salvaged state may have had the same zxid as the original one.
        EqualDigests digests = new EqualDigests();
        for (SimulatedPeer peer : simulation.peers()) {
            digests.digest(peer.id, peer.applied(), peer.view().digest());
            SortedSet<String> missing = new TreeSet<>(expected);
            missing.removeAll(lastingZnodes(peer));
            if (!missing.isEmpty()) {
                throw new Violation(checker, "%s serves without %s", peer.id, missing);
            }
            peer.audit();
        }
    }

    /** The paths in the peer's checkpoint that the ensemble does not delete by itself. */
    private static SortedSet<String> lastingZnodes(SimulatedPeer peer) {
        SortedSet<String> paths = new TreeSet<>();
        peer.transfers().checkpoint();
        try {
            peer.transfers().store().load((table, key, row) -> {
                Znode znode = table == StateTable.ZNODES ? Znode.decode(row) : null;
                if (znode != null
                        && !znode.isEphemeral()
                        && !znode.isContainer()
                        && znode.ttlMillis() == null
                        && !LockDirectory.isTemporary(znode.stat())) {
                    paths.add(key);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return paths;
    }

    /** Also waits until every peer has flushed what it has applied. */
    private void awaitAllServing() {
        await(() -> simulation.peers().stream().allMatch(LostRow::isSettled));
    }

    private static boolean hasDiverged(SimulatedPeer peer) {
        return peer.isUp() && String.valueOf(peer.view().status().note()).contains("empty this peer's data directory");
    }

    private void await(BooleanSupplier reached) {
        for (int i = 0; !reached.getAsBoolean(); i++) {
            if (i == TICKS_MAX) {
                throw new Violation(HEALS, "not all peers serve and vote after %s ticks", TICKS_MAX);
            }
            tick();
        }
    }

    private static boolean isSettled(SimulatedPeer peer) {
        return serves(peer) && peer.disk().membership() == Membership.FOUNDED && peer.checkpointIfQuiet();
    }

    private static boolean serves(SimulatedPeer peer) {
        return peer.isUp() && peer.view().status().serving();
    }

    private void tick() {
        simulation.oneTick();
        simulation.faults().bringBack();
    }
}
