package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.RecoveryTable.Finding;
import io.fluxkeeper.core.journal.RecoveryTable.Plan;
import io.fluxkeeper.core.journal.RecoveryTable.Situation;
import io.fluxkeeper.core.journal.RecoveryTable.Start;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Crash recovery: evaluates the journal at startup. A torn tail is dropped silently, while {@link RecoveryTable}
 * decides about damage to acknowledged batches. This class only reads; {@link FileJournal#start} persists the outcome.
 */
public final class JournalRecovery {
    private static final String BOTH_KEYS =
            "the settings 'data' and 'journal.directory' point to the same peer's directories";

    private final FileSystemPort files;
    private final PeerId self;
    private final boolean alone;
    private final boolean acceptLoss;
    private final JournalContents contents;
    private final List<SyncMarker.Slot> slots;
    /** The entries read from the journal, plus those that {@link #decideUpTo} adds. */
    private final List<ReplicatedEntry> entries;

    private final AcceptedTail accepted = new AcceptedTail();
    private Zxid base;
    private long baseChain;
    private HardState state;
    private int format;
    private boolean reset;
    private boolean voteLost;
    private boolean repairable = true;
    private @Nullable String damageFound;
    private String note = "";

    /** A state file, and the chain hash at the last zxid that it has applied. */
    public record Checkpoint(String file, long chain) {}

    /** Looks up checkpoints among the directory's state files. */
    @FunctionalInterface
    public interface Checkpoints {
        /** Returns a checkpoint at exactly this zxid; null if there is none. */
        @Nullable Checkpoint at(Zxid applied) throws IOException;
    }

    private JournalRecovery(FileSystemPort files, PeerId self, boolean alone, boolean acceptLoss, int formatMax)
            throws IOException {
        this.files = files;
        this.self = self;
        this.alone = alone;
        this.acceptLoss = acceptLoss;
        this.slots = SyncMarker.read(files, self);
        this.contents = JournalReader.read(files, self, formatMax);
        this.format = contents.format();
        this.state = contents.state();
        this.base = contents.base();
        this.baseChain = contents.baseChain();
        this.entries = new ArrayList<>(contents.entries());
        contents.accepted().forEach(accepted::put);
    }

    /**
     * Returns the peer that wrote the directory's journal, according to the first readable header; null if there is no
     * journal.
     *
     * @throws IOException if reading fails, or no file identifies the peer
     */
    public static @Nullable PeerId writerOf(FileSystemPort files) throws IOException {
        List<String> segments = files.list().stream().filter(Segment::isName).toList();
        for (String name : segments) {
            try (FileSystemPort.OpenFile file = files.open(name)) {
                BatchHeader header = BatchHeader.read(file.read(0, BatchHeader.BYTES), 0);
                if (header != null) {
                    return new PeerId(header.peer());
                }
            }
        }
        if (segments.isEmpty()) {
            return null;
        }
        PeerId ofSyncMarker = SyncMarker.writerOf(files);
        if (ofSyncMarker == null) {
            throw new IOException(segments.get(0) + " does not start with a valid journal header");
        }
        return ofSyncMarker;
    }

    /**
     * Reads a data directory's journal, in any format that this release supports.
     *
     * @throws DataDirectoryException if the peer must not start on this directory
     */
    public static JournalRecovery read(FileSystemPort files, PeerId self, boolean alone, boolean acceptLoss)
            throws IOException {
        return read(files, self, alone, acceptLoss, SemanticsVersion.known());
    }

    /**
     * Reads a data directory's journal.
     *
     * @param self the peer that must own the journal
     * @param alone whether this is the ensemble's only peer, so that no other can restore lost data
     * @param acceptLoss whether {@code --accept-loss} is in effect
     * @param formatMax the newest supported semantics version
     * @throws DataDirectoryException if the peer must not start on this directory
     */
    public static JournalRecovery read(
            FileSystemPort files, PeerId self, boolean alone, boolean acceptLoss, int formatMax) throws IOException {
        return read(files, self, alone, acceptLoss, formatMax, applied -> null);
    }

    /**
     * Reads a data directory's journal. If the journal is damaged but one of {@code checkpoints} contains all of its
     * transactions, the peer restarts from that checkpoint and keeps its vote.
     */
    public static JournalRecovery read(
            FileSystemPort files,
            PeerId self,
            boolean alone,
            boolean acceptLoss,
            int formatMax,
            Checkpoints checkpoints)
            throws IOException {
        JournalRecovery recovery = new JournalRecovery(files, self, alone, acceptLoss, formatMax);
        recovery.checkForMissingFiles();
        recovery.refuseMixedEnsembles();
        recovery.applySyncMarkerCommitPosition();
        recovery.decideUpTo(recovery.state.committed());
        String damage = recovery.damage();
        recovery.damageFound = damage;
        if (damage != null) {
            if (!recovery.restartAtCheckpoint(damage, checkpoints)) {
                recovery.handleDamage(damage);
            }
        } else if (recovery.membership() == Membership.LEARNER) {
            recovery.found(Finding.VOTE_ALREADY_LOST, "This peer was already demoted to a learner before this restart");
        }
        return recovery;
    }

    /**
     * Returns a message that describes the journal damage found at startup; null if there is no damage. The message has
     * no final period.
     */
    public @Nullable String damageFound() {
        return damageFound;
    }

    /** Whether this startup demoted the peer from voter to learner. */
    public boolean hasJustLostVote() {
        return voteLost;
    }

    /** Whether the directory had neither a journal nor a sync marker. */
    public boolean isNew() {
        return contents.isEmpty() && slots.isEmpty();
    }

    /** The semantics version needed to read the journal. */
    public int format() {
        return format;
    }

    /**
     * Raises the format version of future batches to at least {@code least}, which is the version that the state file
     * requires.
     */
    public void raiseFormat(int least) {
        format = Math.max(format, least);
    }

    public Membership membership() {
        return state.membership();
    }

    public long ensembleId() {
        return state.ensembleId();
    }

    public long acceptedEpoch() {
        return state.accepted();
    }

    public long currentEpoch() {
        return state.current();
    }

    /** The last transaction before {@link #entries}. */
    public Zxid base() {
        return reset ? state.last() : base;
    }

    public long baseChain() {
        return reset ? state.chain() : baseChain;
    }

    /**
     * Multi-Paxos: moves the start of the log back from {@link #base} to an earlier checkpoint. Does nothing unless the
     * journal still has the decided values of all slots in between.
     */
    public void extendBackTo(Zxid applied, long chain) {
        List<ReplicatedEntry> between = contents.beforeBase().chained(applied, chain, base);
        if (!reset && between != null && leadsTo(baseChain, between)) {
            entries.addAll(0, between);
            base = applied;
            baseChain = chain;
        }
    }

    public List<ReplicatedEntry> entries() {
        return reset ? List.of() : List.copyOf(entries);
    }

    /** Multi-Paxos: the undecided values after the entries, in slot order, possibly with gaps. */
    public List<DurableRecord.Accepted> accepted() {
        return reset ? List.of() : accepted.all();
    }

    /**
     * Infers the algorithm that wrote the journal; null if the journal gives no clue. Only Zab sets a current epoch.
     */
    @Nullable Algorithm writtenBy() {
        if (state.current() > 0) {
            return Algorithm.ZAB;
        }
        return state.last().equals(Zxid.ZERO) && accepted.isEmpty() ? null : Algorithm.MULTI_PAXOS;
    }

    /**
     * Multi-Paxos: turns the accepted values up to {@code known} into log entries, stopping at the first gap. These
     * values have no Decided record, but they must be decided, because the commit position covers them.
     */
    private void decideUpTo(Zxid known) {
        Zxid end = Zxid.min(known, accepted.contiguousAfter(last()));
        appendDecided(end, accepted.chained(last(), state.chain(), end));
    }

    /**
     * Multi-Paxos: turns the accepted values up to {@code applied} into log entries. The checkpoint has already applied
     * these slots, so they must be decided.
     *
     * @return false, without changing anything, if values are missing or the chain hash does not match
     */
    public boolean decide(Zxid applied, long chain) {
        List<ReplicatedEntry> decided = accepted.chained(last(), state.chain(), applied);
        if (decided == null || !leadsTo(chain, decided)) {
            return false;
        }
        appendDecided(applied, decided);
        return true;
    }

    private static boolean leadsTo(long chain, List<ReplicatedEntry> entries) {
        return !entries.isEmpty() && entries.get(entries.size() - 1).chain() == chain;
    }

    private void appendDecided(Zxid end, @Nullable List<ReplicatedEntry> decided) {
        if (decided != null && !decided.isEmpty()) {
            entries.addAll(decided);
            accepted.dropUpTo(end);
            state = state.at(end, decided.get(decided.size() - 1).chain(), true);
        }
    }

    /** The chain hash at that zxid; null if the journal does not contain it. */
    public @Nullable Long chainAt(Zxid zxid) {
        if (zxid.equals(base())) {
            return baseChain();
        }
        return entries().stream()
                .filter(entry -> entry.zxid().equals(zxid))
                .map(ReplicatedEntry::chain)
                .findFirst()
                .orElse(null);
    }

    public Zxid last() {
        return state.last();
    }

    public Zxid committed() {
        return Zxid.min(state.committed(), state.last());
    }

    /** The current state file; empty for a new directory, or if its name was lost with the journal. */
    public String stateFile() {
        return state.stateFile();
    }

    /** Returns a message that tells the operator what recovery found and did; may be empty. */
    public String note() {
        return note;
    }

    /** The hard state that {@link FileJournal#start} begins with. */
    HardState state() {
        return state.withCommitted(committed());
    }

    boolean reset() {
        return reset;
    }

    JournalContents contents() {
        return contents;
    }

    SyncMarker.@Nullable Slot newestSlot() {
        return slots.isEmpty() ? null : slots.get(0);
    }

    /** The highest batch number found in the segments or the sync marker. */
    long highestNumber() {
        long highest = contents.highestNumber();
        for (SyncMarker.Slot slot : slots) {
            highest = Math.max(highest, slot.lastBatch());
        }
        return highest;
    }

    PeerId self() {
        return self;
    }

    /**
     * Makes {@code file} the current state file. The file's checkpoint must not be older than the start of the log
     * ({@link #base}).
     */
    public void useStateFile(String file) {
        state = state.withStateFile(file);
    }

    /** Switches to a new state file that is rebuilt by replaying the journal, without data loss. */
    public void rebuildState(String newStateFile, String reason) {
        useStateFile(newStateFile);
        note(reason + ": rebuilt from the journal, which is complete.");
    }

    /** Discards the journal's entries, and restarts the log at the checkpoint in {@code stateFile}. */
    public void restartAt(String stateFile, Zxid last, long chain) {
        reset = true;
        state = state.withStateFile(stateFile).at(last, chain, true);
    }

    /** Raises Zab's accepted and current epochs, if they are lower. */
    public void raiseEpochsTo(long epoch) {
        state = state.withEpochsAtLeast(epoch, epoch);
    }

    /** The circumstances in which the next finding is decided. */
    public Situation situation() {
        return new Situation(state.membership(), alone, acceptLoss, damageFound != null, base().equals(Zxid.ZERO));
    }

    /** Whether copying rows and log entries from other peers can still restore this peer's data. */
    public boolean isRepairable() {
        return repairable;
    }

    /**
     * Looks the finding up in the {@link RecoveryTable}, and carries out what the plan says about the vote.
     *
     * @param reason the finding in words for the operator, without a final period
     * @return the state to start from, which the caller must choose
     * @throws DataDirectoryException if the peer must not start
     */
    public Start found(Finding finding, String reason) throws DataDirectoryException {
        return found(
                finding,
                reason,
                reason + " (data directory " + files.location()
                        + "): restore a backup, or start once with --accept-loss to continue with the remaining data, of which there may be none.");
    }

    /** Like {@link #found(Finding, String)}, with its own message for a refusal. */
    public Start found(Finding finding, String reason, String refusal) throws DataDirectoryException {
        Plan plan = RecoveryTable.decide(finding, situation());
        repairable &= plan.repairable();
        switch (plan.vote()) {
            case UNAFFECTED -> {}
            case NEVER_HAD -> note(reason + ".");
            case GIVEN_UP -> giveUpVote(reason);
            case KEPT_DESPITE_LOSS -> {
                state = state.with(Membership.FOUNDED, state.ensembleId());
                note(
                        reason
                                + ": continuing with the remaining data because of --accept-loss; acknowledged writes may be lost.");
            }
            case REFUSE -> throw new DataDirectoryException(refusal);
        }
        return plan.start();
    }

    private void giveUpVote(String reason) {
        voteLost |= state.membership() != Membership.LEARNER
                || slots.stream().limit(1).anyMatch(slot -> slot.state().membership() == Membership.FOUNDED);
        state = state.with(Membership.LEARNER, state.ensembleId());
        note(reason
                + (acceptLoss
                        ? ": because of --accept-loss, the peer with the newest data becomes the only voter"
                                + " unless a leader is found."
                        : ": this peer does not vote until it has recovered its data from the others."));
    }

    /** Like {@link #found(Finding, String)}, for a state file that does not exist. */
    public Start foundStateFileMissing(String reason) throws DataDirectoryException {
        return state.membership() == Membership.FOUNDED
                ? found(Finding.STATE_MISSING, reason, missing(state.stateFile(), ""))
                : found(Finding.STATE_MISSING, reason);
    }

    private void checkForMissingFiles() throws IOException {
        boolean foundedBySlot = slots.stream().anyMatch(slot -> slot.state().membership() == Membership.FOUNDED);
        if (contents.isEmpty() && foundedBySlot) {
            foundMissing(
                    "the journal (" + Segment.PREFIX + "*)",
                    hasSeparateJournalDirectory()
                            ? "check that journal.directory is correct and its disk is mounted"
                            : "if the journal is stored elsewhere, set journal.directory");
        }
        if (contents.state().membership() == Membership.FOUNDED && !SyncMarker.exists(files)) {
            foundMissing(
                    SyncMarker.NAME,
                    hasSeparateJournalDirectory() ? "check that " + BOTH_KEYS + " and both disks are mounted" : "");
        }
    }

    private void foundMissing(String part, String firstAdvice) throws DataDirectoryException {
        found(Finding.JOURNAL_FILE_MISSING, part + " is missing", missing(part, firstAdvice));
    }

    private void refuseMixedEnsembles() throws IOException {
        long ofJournal = contents.state().ensembleId();
        for (SyncMarker.Slot slot : slots) {
            long ofSlot = slot.state().ensembleId();
            if (ofJournal != 0 && ofSlot != 0 && ofJournal != ofSlot) {
                throw new DataDirectoryException("The data directory " + files.location()
                        + " holds a journal of ensemble " + ofJournal + " and a " + SyncMarker.NAME + " of ensemble "
                        + ofSlot + ": " + (hasSeparateJournalDirectory() ? "check that " + BOTH_KEYS + ", or " : "")
                        + "restore the original files, so that both belong to the same ensemble.");
            }
        }
    }

    private boolean hasSeparateJournalDirectory() {
        return files instanceof SplitDirectories;
    }

    /**
     * Builds the refusal of a data directory that lacks a required file.
     *
     * @param firstAdvice advice to try before any step that discards data; may be empty
     */
    private String missing(String part, String firstAdvice) {
        String directories = hasSeparateJournalDirectory() ? "both directories" : "the directory";
        return "The data directory " + files.location() + " lacks "
                + part
                + (firstAdvice.isEmpty() ? ": restore it," : ": " + firstAdvice + ". If it is really lost, restore it,")
                + (alone ? "" : " or empty " + directories + " to rejoin as a learner,")
                + " or start once with --accept-loss.";
    }

    /**
     * Takes the commit position from the sync marker, because an idle peer records the position only there.
     *
     * <p>A marker slot is ignored if it refers to an unreadable batch. That batch may have replaced older Multi-Paxos
     * votes, and the marker's commit position would make recovery treat the older votes as decided.
     */
    private void applySyncMarkerCommitPosition() {
        for (SyncMarker.Slot slot : slots) {
            if (contents.isReadable(slot.lastBatch())) {
                state = state.withCommitted(
                        Zxid.max(state.committed(), slot.state().committed()));
            }
        }
    }

    /** Describes the damage; null if every fsynced batch is readable. */
    private @Nullable String damage() throws IOException {
        long last = contents.lastNumber();
        long durable = contents.durable();
        for (SyncMarker.Slot slot : slots) {
            durable = Math.max(durable, slot.lastBatch());
        }
        if (durable > last) {
            return "Batch " + (last + 1) + " of the journal cannot be read, although batches up to " + durable
                    + " were acknowledged";
        }
        if (slots.isEmpty() && contents.state().membership() == Membership.FOUNDED && SyncMarker.exists(files)) {
            return "Both records in " + SyncMarker.NAME + " are damaged, so the journal's length is unknown";
        }
        for (SyncMarker.Slot slot : slots) {
            if (slot.lastBatch() == last && disagrees(slot.state())) {
                return "The journal and " + SyncMarker.NAME + " disagree about batch " + last;
            }
        }
        Zxid lost = firstLostVote();
        return lost == null
                ? null
                : "The journal lacks this peer's vote for slot " + lost + ", because its oldest segments are missing";
    }

    /**
     * Multi-Paxos: finds a vote that was lost with the oldest segments. A peer votes for consecutive slots, and trimming spares the
     * undecided ones, so every slot up to the highest vote must still have one.
     */
    private @Nullable Zxid firstLostVote() {
        if (!contents.trimmed() || membership() != Membership.FOUNDED || writtenBy() == Algorithm.ZAB) {
            return null;
        }
        SyncMarker.Slot slot = newestSlot();
        Zxid recorded = slot == null ? null : slot.highest();
        Zxid highest = Zxid.max(accepted.lastOr(last()), recorded == null ? Zxid.ZERO : recorded);
        Zxid present = accepted.contiguousAfter(last());
        return highest.isAfter(present) ? AcceptedTail.next(present) : null;
    }

    private boolean disagrees(HardState slot) {
        HardState journal = contents.state();
        return !slot.last().equals(journal.last())
                || (slot.chainKnown() && slot.chain() != journal.chain())
                || slot.accepted() != journal.accepted()
                || slot.current() != journal.current()
                || slot.membership() != journal.membership();
    }

    /**
     * Tries to recover from journal damage without demoting this peer to a learner. The sync marker records the peer's
     * promises and where the journal ended. If a checkpoint reaches that end, the peer has lost no acknowledged write.
     * The marker can be stale, because it is not fsynced after every batch. This method therefore trusts the marker
     * only if the batch that it names has a readable header and no segment shows a later batch.
     */
    private boolean restartAtCheckpoint(String damage, Checkpoints checkpoints) throws IOException {
        SyncMarker.Slot slot = newestSlot();
        Zxid highest = slot == null ? null : slot.highest();
        if (slot == null
                || highest == null
                || slot.state().membership() != Membership.FOUNDED
                || slot.lastBatch() <= contents.lastNumber()
                || slot.lastBatch() != contents.lastHeader()
                || slot.lastBatch() < contents.highestNumber()) {
            return false;
        }
        Checkpoint checkpoint = checkpoints.at(highest);
        HardState known = slot.state();
        if (checkpoint == null
                || known.last().equals(highest) && !(known.chainKnown() && known.chain() == checkpoint.chain())) {
            return false;
        }
        found(Finding.JOURNAL_DAMAGED_BEHIND_CHECKPOINT, damage);
        state = known.withCommitted(highest);
        restartAt(checkpoint.file(), highest, checkpoint.chain());
        note(damage
                + ": skipping the unreadable batches, because the state file contains all the affected transactions.");
        return true;
    }

    private void handleDamage(String damage) throws DataDirectoryException {
        // The sync marker may record a higher promised epoch or ballot than the damaged journal. Keep that promise.
        for (SyncMarker.Slot slot : slots) {
            HardState known = slot.state();
            state = state.withEpochsAtLeast(known.accepted(), known.current());
            if (state.ensembleId() == 0) {
                state = state.with(known.membership(), known.ensembleId());
            }
        }
        found(Finding.JOURNAL_DAMAGED, damage);
    }

    /** Appends a sentence to the message for the operator. */
    public void note(String sentence) {
        note = note.isEmpty() ? sentence : note + " " + sentence;
    }
}
