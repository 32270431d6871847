package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Before the other faults begin, kills all peers under load and damages their state files and journals, leaving one
 * intact copy of each row and entry. No leader is left to send a snapshot, and the ensemble must recover without an
 * operator.
 */
final class MajorityDamage {

    private static final String CHECKER = "damage heals";
    private static final int ROUNDS = 3;
    private static final int TICKS_MAX = 1_500;
    private static final Zxid ANY = new Zxid(Long.MAX_VALUE);

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean enabled;
    private boolean quiet;

    MajorityDamage(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 59);
        this.enabled = simulation.has(Scenario.MAJORITY_DAMAGE);
    }

    /** Whether clients must pause. */
    boolean needsQuiet() {
        return quiet;
    }

    void run() {
        if (!enabled || simulation.peers().size() == 1) {
            return;
        }
        try {
            awaitHealed();
            for (int round = 0; round < ROUNDS; round++) {
                for (int ticks = 5 + random.nextInt(40); ticks > 0; ticks--) {
                    simulation.oneTick();
                }
                damage();
                awaitHealed();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the clients permanently, once all peers have the same checkpoint. */
    void settle() {
        try {
            checkpointAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        quiet = true;
    }

    private void damage() throws IOException {
        List<SimulatedPeer> peers = simulation.peers();
        boolean sameCheckpoint = random.nextInt(3) == 0;
        if (sameCheckpoint) {
            checkpointAll();
        }
        boolean power = random.nextInt(4) == 0;
        for (SimulatedPeer peer : peers) {
            simulation.faults().crash(peer.id, power);
            peer.markDamaged();
        }
        if (sameCheckpoint) {
            damageDifferentRows();
        } else if (power || random.nextBoolean()) {
            damageAllStatesButOne();
        }
        if (!power) { // otherwise damage at the end of a journal can look like a torn write
            for (SimulatedPeer peer : peers) {
                damageJournal(peer);
            }
        }
    }

    private void checkpointAll() throws IOException {
        quiet = true;
        await(
                "a quiet moment",
                () -> simulation.peers().stream()
                        .allMatch(
                                peer -> peer.applied().equals(simulation.model().last()) && peer.checkpointIfQuiet()));
        quiet = false;
        for (SimulatedPeer peer : simulation.peers()) {
            peer.disk().trim(peer.applied()); // with the whole log, a repair needs no rows
        }
    }

    private void damageDifferentRows() throws IOException {
        List<SimulatedPeer> peers = simulation.peers();
        for (StateTable table : StateTable.STORED) {
            VersionedStateFiles first = peers.get(0).disk().states();
            for (String key : first.keys(first.names().get(0), table)) {
                SimulatedPeer spared = peers.get(random.nextInt(peers.size()));
                for (SimulatedPeer peer : peers) {
                    VersionedStateFiles states = peer.disk().states();
                    if (peer != spared && random.nextInt(4) == 0) {
                        states.flipBit(states.names().get(0), table, key);
                        peer.event(key.hashCode(), () -> "'s disk: row " + table.keyOf(key) + " is damaged");
                    }
                }
            }
        }
    }

    /** Checkpoints differ, so a row may have no second copy. The peer with the longest log keeps its state. */
    private void damageAllStatesButOne() throws IOException {
        SimulatedPeer spared = simulation.peers().get(0);
        for (SimulatedPeer peer : simulation.peers()) {
            spared = endOf(peer).isAfter(endOf(spared)) ? peer : spared;
        }
        VersionedStateFiles.Damage[] ways = VersionedStateFiles.Damage.values();
        for (SimulatedPeer peer : simulation.peers()) {
            VersionedStateFiles states = peer.disk().states();
            VersionedStateFiles.Damage way = ways[random.nextInt(ways.length)];
            if (peer != spared && states.damage(states.names().get(0), way, random)) {
                peer.event(way.ordinal(), () -> "'s disk: the state has " + way);
            }
        }
    }

    private static Zxid endOf(SimulatedPeer peer) throws IOException {
        TreeSet<Zxid> zxids = entriesOf(peer);
        return Zxid.max(
                AcknowledgedLog.read(peer.disk().files(), peer.id).last(), zxids.isEmpty() ? Zxid.ZERO : zxids.last());
    }

    /**
     * Reverts a bit flip that would destroy the last copy of an entry, or the header that marks the end of the journal.
     */
    private void damageJournal(SimulatedPeer peer) throws IOException {
        FaultyFiles files = peer.disk().files();
        List<String> segments = JournalScan.segments(files);
        Set<Zxid> before = allEntries();
        for (int flips = random.nextInt(4); flips > 0; flips--) {
            String segment = segments.get(random.nextInt(segments.size()));
            int used = peer.disk().usedBytes(segment);
            if (used == 0) {
                continue;
            }
            int position = random.nextInt(used);
            int bit = random.nextInt(8);
            files.flipBit(segment, position, bit);
            if (allEntries().equals(before)
                    && AcknowledgedLog.read(files, peer.id).isEndKnown()) {
                peer.event(position, () -> "'s disk: " + segment + " has a bit flipped at " + position);
            } else {
                files.flipBit(segment, position, bit);
            }
        }
    }

    private Set<Zxid> allEntries() throws IOException {
        Set<Zxid> all = new TreeSet<>();
        for (SimulatedPeer peer : simulation.peers()) {
            all.addAll(entriesOf(peer));
        }
        return all;
    }

    private static TreeSet<Zxid> entriesOf(SimulatedPeer peer) throws IOException {
        TreeSet<Zxid> zxids = new TreeSet<>();
        for (String segment : JournalScan.segments(peer.disk().files())) {
            JournalScan.decode(JournalScan.entries(peer.disk().files(), segment, peer.id, Zxid.ZERO, ANY))
                    .forEach(record -> zxids.add(JournalScan.zxidOf(record)));
        }
        return zxids;
    }

    private void awaitHealed() {
        await(
                "all peers serve and vote",
                () -> simulation.peers().stream()
                        .allMatch(peer -> peer.isUp()
                                && !peer.isDamaged()
                                && peer.view().status().serving()
                                && peer.disk().membership() == Membership.FOUNDED));
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = simulation.tick() + TICKS_MAX;
        while (!condition.getAsBoolean()) {
            if (simulation.tick() > deadline) {
                throw new Violation(CHECKER, "not within %s ticks: %s", TICKS_MAX, what);
            }
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }
}
