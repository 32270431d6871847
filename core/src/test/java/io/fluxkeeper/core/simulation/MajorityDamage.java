package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Kills all peers under load and damages their state files and journals, leaving one intact copy of each row and entry.
 * No leader is left to send a snapshot, and the ensemble must recover without an operator. This happens before the other
 * faults begin, or in a mixed run among them, while the other operators are at work.
 */
final class MajorityDamage {

    private static final String CHECKER = "damage heals";
    private static final int ROUNDS = 3;
    private static final int TICKS_MAX = 1_500;
    private static final int STRIKE_TICKS = 200;
    private static final int SOUND_TICKS_MAX = 100;
    private static final Zxid ANY = new Zxid(Long.MAX_VALUE);

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean enabled;
    private boolean quiet;
    private boolean underRepair;
    private int strikes;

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

    /** Whether the ensemble has yet to recover from a strike. */
    boolean isUnderRepair() {
        return underRepair;
    }

    /** Runs one tick of the fault phase. The ordinary faults pause for a strike, which would not be recoverable among them. */
    void cause() {
        if (!enabled || !simulation.scenarios().areMixed() || strikes == ROUNDS || random.nextInt(STRIKE_TICKS) != 0) {
            return;
        }
        simulation.faults().end();
        for (int i = 0; i < SOUND_TICKS_MAX && !areDisksSound(); i++) {
            simulation.oneTick();
            simulation.faults().bringBack();
        }
        if (areDisksSound() && haveOneHistory() && !simulation.acceptedLoss().isParted()) {
            strike();
        }
        simulation.faults().resume();
    }

    /** After healing, strikes if the fault phase gave no opportunity. */
    void strikeUnlessDone() {
        if (enabled && strikes == 0) {
            strike();
            simulation.runUntilDone("after damage to all peers", List.of());
        }
    }

    private void strike() {
        strikes++;
        underRepair = true;
        simulation.trace().event("phase", 23, () -> "all peers are killed and damaged");
        simulation.network().heal();
        try {
            damage();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        simulation.restoreMembers();
        awaitHealed();
        underRepair = false;
    }

    /** Peers that were restored at different times hold no copy of each other's state until a quorum has adopted one. */
    private boolean haveOneHistory() {
        return !simulation.has(Scenario.RESTORES) || simulation.model().last().isAfter(Zxid.ZERO);
    }

    private boolean areDisksSound() {
        return simulation.peers().stream()
                .allMatch(
                        peer -> peer.isUp() && !peer.isDamaged() && peer.disk().membership() == Membership.FOUNDED);
    }

    /**
     * The peers that can repair each other, and among which the intact copies must therefore be. A removed peer gets no
     * link, and the first releases take no part in repairs.
     */
    private List<SimulatedPeer> targets() {
        List<VoterSet> sets = simulation.writtenMembers().voterSets();
        return simulation.peers().stream()
                .filter(peer -> sets.stream().allMatch(set -> set.peers().contains(peer.id)))
                .toList();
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
        boolean sameCheckpoint = random.nextInt(3) == 0;
        if (sameCheckpoint) {
            simulation.restoreMembers(); // a peer with a wrong flag may never catch up
            checkpointAll();
        }
        boolean power = random.nextInt(4) == 0;
        List<SimulatedPeer> peers = targets();
        simulation.ids().forEach(id -> simulation.faults().crash(id, power));
        peers.forEach(SimulatedPeer::markDamaged);
        if (peers.isEmpty()) {
            return;
        }
        if (sameCheckpoint) {
            damageDifferentRows(peers);
        } else if (power || random.nextBoolean()) {
            damageAllStatesButOne(peers);
        }
        if (!power) { // otherwise damage at the end of a journal can look like a torn write
            for (SimulatedPeer peer : peers) {
                damageJournal(peer, peers);
            }
        }
    }

    private void checkpointAll() throws IOException {
        quiet = true;
        await(
                "a quiet moment",
                () -> targets().stream()
                        .allMatch(peer -> peer.isUp()
                                && peer.applied().equals(simulation.model().last())
                                && peer.checkpointIfQuiet()));
        quiet = false;
        for (SimulatedPeer peer : targets()) {
            peer.disk().trim(peer.applied()); // with the whole log, a repair needs no rows
        }
    }

    private void damageDifferentRows(List<SimulatedPeer> peers) throws IOException {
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
    private void damageAllStatesButOne(List<SimulatedPeer> peers) throws IOException {
        SimulatedPeer spared = peers.get(0);
        for (SimulatedPeer peer : peers) {
            spared = endOf(peer).isAfter(endOf(spared)) ? peer : spared;
        }
        VersionedStateFiles.Damage[] ways = VersionedStateFiles.Damage.values();
        for (SimulatedPeer peer : peers) {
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
     * Reverts a bit flip that would destroy the last copy of an entry, the header that marks the end of the journal, or
     * the last copy of a vote that a quorum needs.
     */
    private void damageJournal(SimulatedPeer peer, List<SimulatedPeer> peers) throws IOException {
        FaultyFiles files = peer.disk().files();
        List<String> segments = JournalScan.segments(files);
        Set<Zxid> before = allEntries(peers);
        for (int flips = random.nextInt(4); flips > 0; flips--) {
            String segment = segments.get(random.nextInt(segments.size()));
            int used = peer.disk().usedBytes(segment);
            if (used == 0) {
                continue;
            }
            int position = random.nextInt(used);
            int bit = random.nextInt(8);
            files.flipBit(segment, position, bit);
            if (allEntries(peers).equals(before)
                    && isEndKnown(AcknowledgedLog.read(files, peer.id))
                    && canQuorumRestoreVotes(peers)) {
                peer.event(position, () -> "'s disk: " + segment + " has a bit flipped at " + position);
            } else {
                files.flipBit(segment, position, bit);
            }
        }
    }

    /** Before semantics version 6, the sync marker does not record the last Multi-Paxos vote: a documented limit. */
    private boolean isEndKnown(AcknowledgedLog log) {
        return log.isEndKnown() && (simulation.algorithm() == Algorithm.ZAB || log.highestVote() != null);
    }

    /**
     * Under Multi-Paxos, a vote in an older ballot is no copy of a lost vote, because it may be for another value. One
     * peer may lose a vote for good if the others can elect a leader without it.
     */
    private boolean canQuorumRestoreVotes(List<SimulatedPeer> peers) throws IOException {
        List<DurableRecord> records = new ArrayList<>();
        for (SimulatedPeer peer : peers) {
            records.addAll(recordsOf(peer));
        }
        List<PeerId> lacking = new ArrayList<>();
        for (SimulatedPeer peer : peers) {
            if (lacksAVote(AcknowledgedLog.read(peer.disk().files(), peer.id), records)) {
                lacking.add(peer.id);
            }
        }
        return lacking.size() <= 1 && lacking.stream().allMatch(simulation::canSpare);
    }

    private static boolean lacksAVote(AcknowledgedLog log, List<DurableRecord> records) {
        Set<Zxid> copies = new TreeSet<>();
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.Accepted vote && vote.ballot() == log.promised()) {
                copies.add(vote.slot());
            }
        }
        Zxid highest = Objects.requireNonNullElse(log.highestVote(), Zxid.ZERO);
        return Stream.iterate(AcceptedTail.next(log.last()), slot -> !slot.isAfter(highest), AcceptedTail::next)
                .anyMatch(slot -> log.voteFor(slot) == null && !copies.contains(slot));
    }

    private static Set<Zxid> allEntries(List<SimulatedPeer> peers) throws IOException {
        Set<Zxid> all = new TreeSet<>();
        for (SimulatedPeer peer : peers) {
            all.addAll(entriesOf(peer));
        }
        return all;
    }

    private static TreeSet<Zxid> entriesOf(SimulatedPeer peer) throws IOException {
        TreeSet<Zxid> zxids = new TreeSet<>();
        recordsOf(peer).forEach(record -> zxids.add(JournalScan.zxidOf(record)));
        return zxids;
    }

    private static List<DurableRecord> recordsOf(SimulatedPeer peer) throws IOException {
        List<DurableRecord> records = new ArrayList<>();
        for (String segment : JournalScan.segments(peer.disk().files())) {
            records.addAll(
                    JournalScan.decode(JournalScan.entries(peer.disk().files(), segment, peer.id, Zxid.ZERO, ANY)));
        }
        return records;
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
