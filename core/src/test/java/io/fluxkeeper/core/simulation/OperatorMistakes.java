package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.Boot;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.simulation.check.Majorities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Simulates operator mistakes during the fault phase and corrects them when it ends: peers are restarted one by one
 * with incomplete peer lists, and single peers are restored from backups. In all other runs, every peer starts with
 * the full list.
 */
final class OperatorMistakes {
    /** One in this many ensembles starts as a single peer. */
    private static final int BEGINS_ALONE = 4;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean atWork;
    /** The peer list on each peer's command line, where it is incomplete. */
    private final TreeMap<PeerId, SortedSet<PeerId>> wrongLines = new TreeMap<>();
    /** The last backup of each peer. */
    private final TreeMap<PeerId, SimulatedDisk.Copy> backups = new TreeMap<>();
    /** The peers that the operator currently wants in the ensemble; empty means all. */
    private SortedSet<PeerId> wanted = new TreeSet<>();

    private final Set<VoterSet> settled = new HashSet<>();
    private final Set<VoterSet> begun = new HashSet<>();
    private int restored;
    private boolean founded;
    private boolean mistaken;

    OperatorMistakes(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 37);
        this.atWork = simulation.has(Scenario.OPERATOR_MISTAKES);
        // A restored peer never joins an existing ensemble.
        if (atWork && seed % BEGINS_ALONE == 0 && !simulation.has(Scenario.RESTORES)) {
            PeerId first = new PeerId(1);
            wrongLines.put(first, new TreeSet<>(List.of(first)));
        }
    }

    /** The peer list for that peer's next start, including the peer itself. */
    Collection<PeerId> lineOf(PeerId peer) {
        return wrongLines.getOrDefault(peer, new TreeSet<>(simulation.ids()));
    }

    /** Corrects the peer's command line, effective at its next start. */
    void correct(PeerId peer) {
        wrongLines.remove(peer);
    }

    /**
     * Called when a peer adopts a configuration. A membership change normally takes milliseconds, so this often crashes
     * the peer at that point, just after other peers have fallen behind.
     */
    void knows(PeerId peer, JointConfig members) {
        settled.add(members.committed());
        boolean changes =
                !members.proposed().isEmpty() && begun.add(members.proposed().get(0));
        if (changes && simulation.allowsChanges() && random.nextBoolean()) {
            simulation.faults().loseDuringChange(peer, random);
        }
    }

    /** The number of voter sets that were the sole configuration on some peer. */
    int memberSets() {
        return settled.size();
    }

    /** Whether a peer has been started with an incomplete list, or rolled back. */
    boolean hasBegun() {
        return mistaken;
    }

    /** The number of backups restored over newer data. */
    int restored() {
        return restored;
    }

    /** Whether an operator mistake caused the directory to be rejected; if so, corrects the mistake. */
    boolean isCorrected(PeerId peer, DataDirectoryException refused) {
        boolean explained = String.valueOf(refused.getMessage()).contains("belongs to an ensemble of the peers")
                && wrongLines.remove(peer) != null;
        if (explained) {
            simulation.peer(peer).event(11, () -> "is refused: " + refused.getMessage());
        }
        return explained;
    }

    /** Runs one tick, in any phase. */
    void tick() {
        if (!atWork || !simulation.allowsChanges()) {
            return;
        }
        founded = founded
                || simulation.peers().stream().allMatch(peer -> peer.disk().membership() == Membership.FOUNDED);
        if (!founded) {
            if (!wrongLines.isEmpty() && random.nextInt(60) == 0) {
                startWithAll();
            }
            return;
        }
        if (random.nextInt(100) == 0) {
            changeMind();
        }
        SimulatedPeer peer = anyPeer();
        if (random.nextInt(isStartedAsWanted(peer.id) ? 60 : 8) == 0) {
            startAgain(peer);
        }
        if (random.nextInt(30) == 0) {
            simulation.faults().atTheWorstMoment(peer, () -> restoreBackup(peer));
        }
    }

    /** Called when the fault phase ends. */
    void end() {
        startWithAll();
    }

    private void startWithAll() {
        for (PeerId peer : List.copyOf(wrongLines.keySet())) {
            wrongLines.remove(peer);
            simulation.faults().restart(peer, 1);
        }
    }

    private SimulatedPeer anyPeer() {
        List<SimulatedPeer> all = simulation.peers();
        return all.get(random.nextInt(all.size()));
    }

    private void changeMind() {
        boolean all = !wanted.isEmpty() && random.nextBoolean();
        wanted = all ? new TreeSet<>() : new TreeSet<>(simulation.ids());
        for (int left = random.nextInt(8) == 0 ? wanted.size() - 1 : wanted.size() / 2; left > 0; left--) {
            wanted.remove(anyPeer().id);
        }
        simulation.trace().event("operator", wanted.size(), () -> "wants " + wanted);
    }

    private boolean isStartedAsWanted(PeerId peer) {
        return wrongLines.getOrDefault(peer, new TreeSet<>()).equals(wanted.contains(peer) ? wanted : new TreeSet<>());
    }

    /**
     * Restarts a peer with the wanted peer list, often after taking a backup. Skips a damaged peer: with an empty
     * directory and an incomplete list it would bootstrap a new ensemble.
     */
    private void startAgain(SimulatedPeer peer) {
        if (!peer.isUp() || peer.isDamaged() || peer.disk().membership() != Membership.FOUNDED) {
            return;
        }
        simulation.faults().restart(peer.id, 1 + random.nextInt(4));
        wrongLines.remove(peer.id);
        if (wanted.contains(peer.id)) {
            wrongLines.put(peer.id, wanted);
            mistaken = true;
        }
        if (random.nextInt(3) == 0) {
            backups.put(peer.id, copyOf(peer));
        }
    }

    private static SimulatedDisk.Copy copyOf(SimulatedPeer peer) {
        try {
            return peer.disk().copy();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Restores a backup only if the rollback is detectable: every other peer must be upgraded and
     * remember a later boot of that peer
     * than the backup does, and the backup must not date from a time when the peer was the only voter.
     */
    private boolean restoreBackup(SimulatedPeer peer) {
        SimulatedDisk.Copy backup = backups.get(peer.id);
        if (backup == null
                || decidesAlone(peer.id, backup)
                || !peer.isUp()
                || !simulation.faults().othersAreSound(peer)) {
            return false;
        }
        for (SimulatedPeer other : simulation.peers()) {
            Boot met = other.disk().memory().met().get(peer.id);
            if (other != peer
                    && (met == null || met.number() <= backup.memory().boots().newest())) {
                return false;
            }
        }
        simulation.faults().crash(peer.id, false);
        correct(peer.id);
        backups.remove(peer.id);
        peer.setBackDisk(backup);
        restored++;
        mistaken = true;
        return true;
    }

    private static boolean decidesAlone(PeerId peer, SimulatedDisk.Copy backup) {
        return Majorities.quorumAmong(Map.of(
                        peer, List.of(Objects.requireNonNull(backup.memory().members()))))
                != null;
    }

    /**
     * Whether the other peers are a majority of every voter set that is in use or may be proposed. Otherwise they
     * depend on that peer, and no leader could restore its vote if it lost it.
     */
    boolean canSpare(PeerId peer) {
        if (!atWork) {
            return true;
        }
        List<PeerId> others = new ArrayList<>(simulation.ids());
        others.remove(peer);
        Stream<VoterSet> known = simulation.peers().stream()
                .flatMap(each -> each.disk().members().stream())
                .flatMap(members -> Majorities.demanded(List.of(members)).stream());
        Stream<VoterSet> lines = simulation.ids().stream().map(id -> VoterSet.initial(lineOf(id)));
        return Majorities.areReached(Stream.concat(known, lines).toList(), others);
    }
}
