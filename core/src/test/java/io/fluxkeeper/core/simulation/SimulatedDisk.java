package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.simulation.DamageTally.Kind;
import io.fluxkeeper.core.simulation.check.Disk;
import io.fluxkeeper.core.simulation.check.Majorities;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.PeerRecovery.Recovered;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A peer's disk: the production journal and recovery code on in-memory files that can lose, tear and corrupt writes,
 * plus versioned state files. It also tracks what is really durable, for the checkers.
 */
final class SimulatedDisk implements Disk {
    private final PeerId self;
    private final Algorithm algorithm;
    private final JournalSettings settings;
    /** Notified of each accepted value once it is durable. */
    private final Consumer<DurableRecord.Accepted> acceptances;

    private final EnsembleSettings founding;
    private FaultyFiles files = new FaultyFiles();
    private VersionedStateFiles states = new VersionedStateFiles();
    private Recovered open;
    private boolean failed;
    /** Set while it is unknown whether the last truncation or snapshot installation reached the disk. */
    private boolean rewriting;

    private boolean endsInTruncation;
    private boolean voteLost;
    private boolean repaired;
    /** Whether {@link #rewriting} held when this peer lost its vote. */
    private boolean lostWhileRewriting;
    /** A repair restores the earlier copy, which the other peers must then detect again. */
    private boolean lostWhileSetBack;

    private final TreeMap<Zxid, Long> chains = new TreeMap<>();
    /** The last vote for each slot; kept after the slot is decided. */
    private final TreeMap<Zxid, DurableRecord.Accepted> votes = new TreeMap<>();

    /** The chain hash of each entry that was durable when this peer lost its vote. */
    private TreeMap<Zxid, Long> lostChains = new TreeMap<>();

    private TreeMap<Zxid, DurableRecord.Accepted> lostVotes = new TreeMap<>();
    private final Set<Zxid> everDurable = new HashSet<>();
    private Zxid base = Zxid.ZERO;
    private long acceptedEpoch;
    private long currentEpoch;
    private Membership membership = Membership.NONE;
    private PersistedMembership memory = PersistedMembership.NONE;
    /** The configuration on disk when this peer lost its vote. */
    private @Nullable JointConfig lostMembers;
    /** Whether the disk was rolled back and the loss of the vote is not yet recorded. */
    private boolean setBack;

    /** A point-in-time copy of a disk. */
    record Copy(
            FaultyFiles files,
            VersionedStateFiles states,
            boolean rewriting,
            TreeMap<Zxid, Long> chains,
            TreeMap<Zxid, DurableRecord.Accepted> votes,
            Set<Zxid> everDurable,
            Zxid base,
            long acceptedEpoch,
            long currentEpoch,
            PersistedMembership memory) {}

    SimulatedDisk(
            PeerId self,
            Algorithm algorithm,
            int segmentBytes,
            EnsembleSettings founding,
            Consumer<DurableRecord.Accepted> acceptances) {
        this.self = self;
        this.algorithm = algorithm;
        this.founding = founding;
        this.acceptances = acceptances;
        this.settings = new JournalSettings(segmentBytes, 1_024, 256);
    }

    /**
     * Runs recovery as a release that supports the semantics version {@code knows}.
     *
     * @throws DataDirectoryException if an operator must intervene
     */
    Recovered start(int knows, SortedSet<PeerId> ensemble, boolean acceptLoss, int startBits) throws IOException {
        open = PeerRecovery.start(
                files,
                states,
                new PeerRecovery.Options(self, algorithm, founding, ensemble, acceptLoss, settings, knows, startBits));
        failed = false;
        RecoveredLog log = open.log();
        if (repaired && log.membership() == Membership.FOUNDED) {
            recallLost();
        }
        repaired = false;
        boolean votesOn = membership == Membership.FOUNDED && log.membership() == Membership.FOUNDED;
        TreeMap<Zxid, Long> chainsBefore = new TreeMap<>(chains);
        TreeMap<Zxid, DurableRecord.Accepted> votesBefore = new TreeMap<>(votes);
        voteLost = membership == Membership.FOUNDED && log.membership() != Membership.FOUNDED;
        lostWhileSetBack = voteLost ? setBack : lostWhileSetBack;
        if (voteLost && !setBack) {
            rememberLost();
        }
        chains.clear();
        votes.clear();
        everDurable.clear();
        base = log.base();
        log.entries().forEach(this::append);
        log.accepted().forEach(this::keep);
        if (votesOn) {
            requireKept(log, chainsBefore, votesBefore);
        }
        rewriting = false;
        endsInTruncation = false;
        acceptedEpoch = log.acceptedEpoch();
        currentEpoch = log.currentEpoch();
        membership = log.membership();
        setBack &= membership == Membership.FOUNDED;
        memory = log.memory();
        return open;
    }

    /** Restores a backup to this disk, which must be empty. */
    void restore(Restoration.Source backup, long nowMillis) {
        try {
            new Restoration(files, states, new Restoration.Options(self, algorithm, nowMillis, 0)).run(backup, true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Installs a repair while the peer is down. Its next start must have everything that was durable when it lost its
     * vote.
     */
    boolean install(RepairResult repair) throws IOException {
        files.failForce(Integer.MAX_VALUE);
        repaired = repair.install(settings);
        return repaired;
    }

    private void rememberLost() {
        lostChains = new TreeMap<>(chains);
        lostVotes = new TreeMap<>(votes);
        lostMembers = memory.members();
        lostWhileRewriting = rewriting;
    }

    private void recallLost() {
        membership = Membership.FOUNDED;
        rewriting = lostWhileRewriting;
        setBack = lostWhileSetBack;
        if (!setBack) {
            chains.clear();
            chains.putAll(lostChains);
            votes.clear();
            votes.putAll(lostVotes);
        }
    }

    /** Whether the peer lost its vote at its last start. */
    boolean voteLost() {
        return voteLost;
    }

    /**
     * A peer that keeps its vote must have everything that was durable; otherwise it must report the loss and stop
     * voting.
     */
    private void requireKept(
            RecoveredLog log, TreeMap<Zxid, Long> chainsBefore, TreeMap<Zxid, DurableRecord.Accepted> votesBefore) {
        if (log.acceptedEpoch() < acceptedEpoch || log.currentEpoch() < currentEpoch) {
            throw new Violation(
                    "durable is kept",
                    "%s votes on after it forgot what it promised or joined: %s and %s",
                    self,
                    acceptedEpoch,
                    currentEpoch);
        }
        JointConfig before = memory.members();
        JointConfig now = log.memory().members();
        if (before != null && (now == null || !Majorities.isKept(before, now))) {
            throw new Violation("durable is kept", "%s votes on with members %s after %s", self, now, before);
        }
        if (rewriting) {
            return;
        }
        chainsBefore.tailMap(base, false).forEach((zxid, chain) -> {
            if (!chain.equals(chains.get(zxid)) && !votes.containsKey(zxid)) {
                throw new Violation("durable is kept", "%s votes on without %s", self, zxid);
            }
        });
        requireVotes(votesBefore);
    }

    private void requireVotes(TreeMap<Zxid, DurableRecord.Accepted> before) {
        before.tailMap(base, false).forEach((slot, vote) -> {
            if (vote.ballot() >= memory.syncedBallot() && !hasAccepted(slot, vote.ballot())) {
                throw new Violation("durable is kept", "%s goes on without its vote for %s", self, slot);
            }
        });
    }

    /** Multi-Paxos: whether the journal has a vote for a later slot, even a void one. */
    boolean hasVoteAfter(Zxid slot) {
        return votes.higherKey(slot) != null;
    }

    /** Zab: whether the last process cut entries off the log and appended none, so that the sync marker has no chain hash. */
    boolean endsInTruncation() {
        return endsInTruncation;
    }

    VersionedStateFiles states() {
        return states;
    }

    FaultyFiles files() {
        return files;
    }

    void append(List<JournalBatch> batches) throws IOException {
        failed = true; // reset when the write succeeds
        rewriting = batches.stream().flatMap(batch -> batch.records().stream()).anyMatch(SimulatedDisk::isRewriting);
        open.journal().append(batches);
        rewriting = false;
        failed = false;
        for (JournalBatch batch : batches) {
            durable(batch.records());
        }
    }

    void idle(Zxid committed) throws IOException {
        failed = true;
        open.journal().idle(committed);
        failed = false;
    }

    void trim(Zxid zxid) throws IOException {
        failed = true;
        open.journal().trim(zxid);
        failed = false;
    }

    /** Shuts down cleanly. */
    void close(Zxid committed) throws IOException {
        idle(committed);
        failed = true; // the journal accepts no more writes
        open.journal().close();
        files.killProcess();
    }

    /** Simulates a crash in the middle of writing these batches, so only a part is written. */
    void dieWriting(List<JournalBatch> batches, SplittableRandom random) {
        if (failed) {
            return; // the journal accepts no more writes
        }
        files.failForce(1 + random.nextInt(3));
        rewriting = batches.stream().flatMap(batch -> batch.records().stream()).anyMatch(SimulatedDisk::isRewriting);
        try {
            open.journal().append(batches);
        } catch (IOException expected) {
            return;
        }
    }

    /** @param power whether the machine also loses power, and with it all unsynced data */
    void crash(boolean power, SplittableRandom random) {
        if (power) {
            files.crash(random);
        } else {
            files.killProcess();
        }
        states.crash(random);
    }

    void wipe() {
        files = new FaultyFiles();
        states = new VersionedStateFiles();
    }

    /** Copies the disk, which must not be in use. */
    Copy copy() throws IOException {
        return new Copy(
                files.copy(),
                states.copy(),
                rewriting,
                new TreeMap<>(chains),
                new TreeMap<>(votes),
                new HashSet<>(everDurable),
                base,
                acceptedEpoch,
                currentEpoch,
                memory);
    }

    /** Rolls the disk back to a copy taken from a voter; everything acknowledged since then is lost. */
    void setBackTo(Copy copy) {
        rememberLost();
        setBack = true;
        files = copy.files;
        states = copy.states;
        rewriting = copy.rewriting;
        chains.clear();
        chains.putAll(copy.chains);
        votes.clear();
        votes.putAll(copy.votes);
        everDurable.clear();
        everDurable.addAll(copy.everDurable);
        base = copy.base;
        acceptedEpoch = copy.acceptedEpoch;
        currentEpoch = copy.currentEpoch;
        memory = copy.memory;
    }

    private static boolean isRewriting(DurableRecord record) {
        return record instanceof DurableRecord.TruncateAfter || record instanceof DurableRecord.SnapshotInstalled;
    }

    /**
     * The damage done to a disk.
     *
     * @param kind null if there was nothing to damage
     */
    record Damage(DamageTally.@Nullable Kind kind, String what) {
        private static final Damage SPARED = new Damage(null, "is spared");
    }

    /**
     * Damages the disk, which must not be in use.
     *
     * @param losesFiles whether a whole segment or blob file may be deleted
     */
    Damage damage(boolean losesFiles, SplittableRandom random) throws IOException {
        int kind = 1 + random.nextInt(5);
        List<String> names = files.list();
        if (random.nextInt(3) == 0 || names.isEmpty()) {
            wipe();
            return new Damage(Kind.LOST_DIRECTORY, "loses its directory");
        }
        if (kind == 1) {
            List<String> stateNames = states.names();
            String file = stateNames.get(random.nextInt(stateNames.size()));
            VersionedStateFiles.Damage[] ways = VersionedStateFiles.Damage.values();
            VersionedStateFiles.Damage way = ways[random.nextInt(ways.length)];
            return states.damage(file, way, random) ? new Damage(kindOf(way), file + ": " + way) : Damage.SPARED;
        }
        String name = names.get(random.nextInt(names.size()));
        if (losesFiles && kind == 5 && (name.startsWith("journal-") || name.startsWith("values-"))) {
            files.delete(name);
            files.syncDirectory();
            return new Damage(Kind.CUT, name + " is lost");
        }
        int size = usedBytes(name);
        if (size == 0) {
            return Damage.SPARED;
        }
        int position = random.nextInt(size);
        if (kind == 2) {
            files.cut(name, position);
            return new Damage(Kind.CUT, name + " is cut at " + position);
        } else if (kind == 3) {
            files.zero(name, position & ~511, (position & ~511) + 512);
            return new Damage(Kind.ZEROED_BLOCK, name + " has zeros at " + (position & ~511));
        }
        files.flipBit(name, position, random.nextInt(8));
        return new Damage(Kind.BIT, name + " has a bit flipped at " + position);
    }

    private static Kind kindOf(VersionedStateFiles.Damage damage) {
        return switch (damage) {
            case FLIPPED_BIT -> Kind.BIT;
            case ZEROED_ROW -> Kind.ZEROED_BLOCK;
            case LOST_ROWS -> Kind.CUT;
            case UNREADABLE -> Kind.UNREADABLE_STATE;
        };
    }

    /** The file's length without trailing zeros. */
    int usedBytes(String name) {
        byte[] bytes = files.bytes(name);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    private void durable(List<DurableRecord> batch) {
        boolean installs = batch.stream().anyMatch(DurableRecord.SnapshotInstalled.class::isInstance);
        TreeMap<Zxid, DurableRecord.Accepted> before = installs ? new TreeMap<>(votes) : new TreeMap<>();
        for (DurableRecord record : batch) {
            if (record instanceof DurableRecord.Accepted vote && isWrittenAgain(vote, before)) {
                keep(vote);
            } else {
                durable(record);
            }
        }
        requireVotes(before);
    }

    private void durable(DurableRecord record) {
        if (record instanceof DurableRecord.Epochs epochs) {
            acceptedEpoch = epochs.accepted();
            currentEpoch = epochs.current();
        } else if (record instanceof DurableRecord.Append append) {
            append(append.entry());
            endsInTruncation = false;
        } else if (record instanceof DurableRecord.TruncateAfter truncate) {
            endsInTruncation |= chains.higherKey(truncate.last()) != null;
            chains.tailMap(truncate.last(), false).clear();
        } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
            chains.clear();
            votes.clear();
            base = installed.zxid();
            endsInTruncation = false;
        } else if (record instanceof DurableRecord.Promised promised) {
            acceptedEpoch = promised.ballot();
        } else if (record instanceof DurableRecord.Accepted vote) {
            keep(vote);
            acceptances.accept(vote);
        } else if (record instanceof DurableRecord.MembershipMark mark) {
            membership = mark.membership();
            setBack &= membership == Membership.FOUNDED;
        } else if (record instanceof DurableRecord.MembershipUpdate remembered) {
            memory = remembered.memory();
        }
    }

    /** Installing a snapshot voids all votes, so the votes for later slots are written again along with it. */
    private static boolean isWrittenAgain(DurableRecord.Accepted vote, TreeMap<Zxid, DurableRecord.Accepted> before) {
        DurableRecord.Accepted held = before.get(vote.slot());
        return held != null && held.ballot() == vote.ballot() && Arrays.equals(held.payload(), vote.payload());
    }

    private void append(ReplicatedEntry entry) {
        chains.put(entry.zxid(), entry.chain());
        everDurable.add(entry.zxid());
    }

    private void keep(DurableRecord.Accepted vote) {
        votes.put(vote.slot(), vote);
        everDurable.add(vote.slot());
    }

    @Override
    public boolean holds(ReplicatedEntry entry) {
        Zxid zxid = entry.zxid();
        DurableRecord.Accepted vote = votes.get(zxid);
        if (chains.containsKey(zxid)) {
            return chains.get(zxid) == entry.chain();
        }
        return vote == null ? !zxid.isAfter(base) : Arrays.equals(vote.payload(), entry.payload());
    }

    /** Whether the journal has this entry with the same predecessors; under Multi-Paxos, it need not be decided. */
    boolean hasInJournal(ReplicatedEntry entry) {
        Zxid zxid = entry.zxid();
        return chains.containsKey(zxid)
                ? chains.get(zxid) == entry.chain()
                : votes.containsKey(zxid) && Arrays.equals(votes.get(zxid).payload(), entry.payload());
    }

    @Override
    public boolean lost(ReplicatedEntry entry) {
        DurableRecord.Accepted vote = lostVotes.get(entry.zxid());
        return Objects.equals(lostChains.get(entry.zxid()), entry.chain())
                || vote != null && Arrays.equals(vote.payload(), entry.payload());
    }

    @Override
    public boolean hasAccepted(Zxid slot, long ballot) {
        DurableRecord.Accepted vote = votes.get(slot);
        return !slot.isAfter(base) || chains.containsKey(slot) || vote != null && vote.ballot() >= ballot;
    }

    @Override
    public boolean reaches(Zxid zxid) {
        return !zxid.isAfter(base) || everDurable.contains(zxid);
    }

    @Override
    public long acceptedEpoch() {
        return acceptedEpoch;
    }

    @Override
    public long currentEpoch() {
        return currentEpoch;
    }

    @Override
    public Membership membership() {
        return setBack ? Membership.LEARNER : membership;
    }

    @Override
    public Collection<JointConfig> members() {
        return Stream.of(memory.members(), membership() == Membership.FOUNDED ? null : lostMembers)
                .filter(Objects::nonNull)
                .toList();
    }

    PersistedMembership memory() {
        return memory;
    }
}
