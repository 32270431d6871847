package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DistrustedState;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.RecoveryTable;
import io.fluxkeeper.core.journal.RecoveryTable.Finding;
import io.fluxkeeper.core.journal.RecoveryTable.Start;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.UnsupportedStateVersionException;
import io.fluxkeeper.core.valuestore.BlobCheck;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Step 5 of startup in {@code core/docs/internals/storage.md}: chooses and loads the state file. Reports damage or a
 * mismatch with the journal as a finding, and starts from the state that {@link RecoveryTable} chooses.
 */
final class StateSelection {

    private final FileSystemPort files;
    private final StateDirectory stores;
    private final JournalRecovery journal;
    private final BlobFiles values;
    private final PeerId self;
    private final EnsembleSettings initialSettings;
    private final Algorithm consensus;
    private final int supportedVersion;
    /** The name of the current state file, as recorded in the journal before this startup. */
    private final String listed;

    private @Nullable StateStore store;
    private StateMachine state;
    /** The blob references in the most recently loaded rows. */
    private BlobRefCollector blobRefs = new BlobRefCollector();
    /** Whether this startup has discarded the peer's data and continued with an empty state. */
    private boolean emptied;

    StateSelection(
            FileSystemPort files,
            StateDirectory stores,
            JournalRecovery journal,
            BlobFiles values,
            PeerRecovery.Options options) {
        this.files = files;
        this.stores = stores;
        this.journal = journal;
        this.values = values;
        this.self = options.self();
        this.initialSettings = options.founding();
        this.consensus = options.consensus();
        this.supportedVersion = options.supportedVersion();
        this.listed = journal.stateFile();
        this.state = emptyStateMachine();
    }

    /** Chooses a state file and opens it. If startup fails later, {@link #closeStore} closes the store. */
    StateStore select() throws IOException {
        StateStore selected = salvageIfEmpty(chooseState());
        store = selected;
        return selected;
    }

    /** The state machine that was loaded from the selected store. */
    StateMachine state() {
        return state;
    }

    /** Whether the selected store differs from the state file that was recorded in the journal before this startup. */
    boolean replacesJournalStateFile(StateStore selected) {
        return !selected.fileName().equals(listed);
    }

    /**
     * Opens the state file that the journal names, if that file is intact and consistent with the journal. Otherwise
     * rebuilds or resets the state.
     */
    private StateStore chooseState() throws IOException {
        if (journal.isNew()) {
            journal.useStateFile(emptyState());
            return stores.open(journal.stateFile());
        }
        if (DistrustedState.isMarked(files)) {
            return startAfter(Finding.STATE_DISTRUSTED, "The state was found to differ from the quorum's");
        }
        String file = journal.stateFile();
        if (file.isEmpty()) {
            return startAfter(
                    Finding.STATE_UNNAMED,
                    "The beginning of the journal is lost, so the current state file is unknown");
        }
        if (!stores.exists(file)) {
            String reason = "The state file " + file + " is missing";
            return startFrom(journal.foundStateFileMissing(reason), reason);
        }
        try {
            StateStore opened = stores.open(file);
            store = opened;
            return load(opened);
        } catch (DamagedStateException damaged) {
            return startAfter(
                    Finding.STATE_DAMAGED, "The state file " + file + " is damaged (" + damaged.getMessage() + ")");
        }
    }

    /**
     * Returns the store to start from. If {@code --accept-loss} would leave a standalone peer with an empty tree, tries
     * to salvage the intact rows of the damaged state into a new store. Otherwise returns {@code chosen}.
     */
    private StateStore salvageIfEmpty(StateStore chosen) throws IOException {
        store = chosen;
        if (!journal.isRepairable() || !journal.last().equals(Zxid.ZERO)) {
            return chosen;
        }
        DamagedHistory saved = RecoveryTable.salvagesRows(journal.situation())
                ? DamagedHistory.salvage(files, stores, emptied ? abandonedFile(chosen) : "", self)
                : null;
        if (saved == null) {
            if (emptied && keepsAllStates()) {
                journal.note("No state file is intact: starting with an empty tree. The old files are kept as kept-*.");
            }
            return chosen;
        }
        closeStore();

        StateStore opened = stores.open(saved.state().file());
        store = opened;
        state = read(opened);
        checkValues();
        StateMeta meta = opened.meta();
        for (ReplicatedEntry entry : ReplicatedEntry.rechained(meta.chain(), saved.entries())) {
            state.apply(entry.zxid(), entry.checksummed());
            meta = new StateMeta(entry.zxid(), entry.chain(), state.digest());
            opened.stage(new StateDelta(meta.applied(), meta.chain(), meta.digest(), state.takeChanges()));
        }
        opened.commit();
        restartLogAt(opened.fileName(), meta);
        journal.note("Recovered up to " + meta.applied() + " from the intact rows of the damaged state. Lost: "
                + saved.state().losses() + ".");
        return opened;
    }

    private StateStore load(StateStore opened) throws IOException {
        StateMeta meta = opened.meta();
        state = read(opened);
        checkValues();
        if (meta.applied().isAfter(journal.last()) && !journal.decide(meta.applied(), meta.chain())) {
            return startAfter(
                    Finding.STATE_AHEAD,
                    "The journal ends at zxid " + journal.last() + ", but the state file is newer, at zxid "
                            + meta.applied());
        }
        journal.extendBackTo(meta.applied(), meta.chain());
        if (journal.base().isAfter(meta.applied())) {
            return startAfter(
                    Finding.STATE_BEHIND,
                    "The journal begins at " + journal.base() + ", but the state file is older, at zxid "
                            + meta.applied());
        }
        Long chain = journal.chainAt(meta.applied());
        if (chain == null || chain != meta.chain()) {
            return startAfter(
                    Finding.STATE_FOREIGN,
                    "The journal and the state file have different histories at " + meta.applied());
        }
        return opened;
    }

    private void restartLogAt(String file, StateMeta checkpoint) {
        journal.restartAt(file, checkpoint.applied(), checkpoint.chain());
        if (consensus == Algorithm.ZAB) {
            // Under Zab, the epochs that the peer has recorded must not be lower than the epoch of its last
            // transaction. They can be lower if the journal was rolled back, so raise them.
            journal.raiseEpochsTo(checkpoint.applied().epoch());
        }
    }

    /**
     * Loads and verifies the state in the store.
     *
     * @throws DamagedStateException if a CRC or the digest does not match
     * @throws DataDirectoryException if the state is intact but was written by a newer release
     */
    private StateMachine read(StateStore opened) throws IOException {
        blobRefs = new BlobRefCollector();
        state = emptyStateMachine(); // release the previous tree first: two trees may not fit in the heap
        if (opened.meta().applied().equals(Zxid.ZERO)) {
            return emptyStateMachine();
        }
        StateMachine.Loader loader = StateMachine.loader(initialSettings, supportedVersion);
        opened.load((table, key, row) -> {
            loader.accept(table, key, row);
            blobRefs.accept(table, key, row);
        });
        try {
            return loader.finish(opened.meta());
        } catch (UnsupportedStateVersionException newer) {
            throw new DataDirectoryException("The state file " + opened.fileName() + " in " + files.location() + " "
                    + newer.getMessage() + ": start a newer version.");
        }
    }

    /**
     * Verifies the loaded state's blobs. If some are unreadable, an ensemble member keeps its state and its vote, and
     * fetches those blobs from other peers.
     */
    private void checkValues() throws IOException {
        BlobCheck check = BlobCheck.of(values, blobRefs, state.tree());
        if (check.isPassed()) {
            return;
        }
        journal.found(Finding.BLOBS_DAMAGED, check.describe());
        if (!journal.situation().alone()) {
            journal.note(check.describe() + ". Fetching the missing data from the other peers.");
        }
        if (RecoveryTable.givesUpBlobs(journal.situation())) {
            check.declareLost();
        } else {
            check.requestRepair();
        }
    }

    private StateStore startAfter(Finding finding, String reason) throws IOException {
        return startFrom(journal.found(finding, reason), reason);
    }

    private StateStore startFrom(Start start, String reason) throws IOException {
        return switch (start) {
            case UNCHANGED -> throw new IllegalStateException("no starting state was chosen after: " + reason);
            case THIS_CHECKPOINT -> {
                StateStore opened = Objects.requireNonNull(store);
                restartLogAt(opened.fileName(), opened.meta());
                yield opened;
            }
            case REBUILT -> {
                dropState();
                journal.rebuildState(emptyState(), reason);
                yield stores.open(journal.stateFile());
            }
            case NEWEST_JOINED -> startFromNewest(this::fitsEpochs);
            case NEWEST -> startFromNewest(meta -> true);
            case EMPTY -> startEmpty();
        };
    }

    private void dropState() throws IOException {
        closeStore();
        state = emptyStateMachine();
    }

    private StateStore startFromNewest(Predicate<StateMeta> usable) throws IOException {
        dropState();
        String left = newestIntactState(usable);
        if (left == null) {
            return startEmpty();
        }
        StateStore opened = stores.open(left);
        store = opened;
        state = read(opened);
        checkValues();
        StateMeta meta = opened.meta();
        restartLogAt(left, meta);
        journal.note("Resuming from the state file " + left + " at zxid " + meta.applied() + ".");
        return opened;
    }

    private StateStore startEmpty() throws IOException {
        dropState();
        emptied = true;
        String file = emptyState();
        journal.restartAt(file, Zxid.ZERO, ChainHash.EMPTY);
        return stores.open(file);
    }

    /** The newest intact, non-empty state file; null if there is none. */
    private @Nullable String newestIntactState(Predicate<StateMeta> usable) throws IOException {
        String newest = null;
        Zxid applied = Zxid.ZERO;
        for (String name : stores.names()) {
            try (StateStore candidate = stores.open(name)) {
                if (candidate.meta().applied().isAfter(applied) && usable.test(candidate.meta())) {
                    state = read(candidate);
                    newest = name;
                    applied = candidate.meta().applied();
                }
            } catch (DamagedStateException unusable) {
                // Skip the damaged file. It is kept under another name.
            }
        }
        return newest;
    }

    /**
     * Whether this peer may continue from the state file with this metadata. The file may be a snapshot that was
     * received but never installed. Under Zab, such a snapshot can be from an epoch that this peer has not joined, and
     * must then not be used.
     */
    private boolean fitsEpochs(StateMeta meta) {
        return journal.ensembleId() != 0
                && (consensus != Algorithm.ZAB || meta.applied().epoch() <= journal.currentEpoch());
    }

    /**
     * Copies the damaged journal before this startup truncates it, so that the copy can be repaired from other peers.
     */
    void keepDamagedJournal() throws IOException {
        DamagedJournal copy = new DamagedJournal(files);
        if (journal.membership() != Membership.LEARNER || !journal.isRepairable()) {
            copy.invalidate();
        } else if (journal.hasJustLostVote() && !copy.keep()) {
            journal.note("Not enough disk space to keep a copy of the damaged journal for repair."
                    + " This peer can only recover from a leader.");
        }
    }

    /**
     * The name of the state file that this startup has stopped using; empty for none. Usually this is the file recorded
     * in the journal. It can be another file if the journal is damaged or an earlier startup was interrupted.
     */
    String abandonedFile(StateStore opened) throws IOException {
        List<String> others = new ArrayList<>(stores.names());
        others.remove(opened.fileName());
        if (others.contains(listed)) {
            return listed;
        }
        return others.isEmpty() || journal.membership() != Membership.LEARNER && !keepsAllStates() ? "" : others.get(0);
    }

    private boolean keepsAllStates() {
        return RecoveryTable.otherStates(journal.situation()) == RecoveryTable.OtherStates.KEEP_ALL;
    }

    void closeStore() throws IOException {
        if (store != null) {
            store.close();
            store = null;
        }
    }

    private StateMachine emptyStateMachine() {
        return new StateMachine(initialSettings, Zxid.ZERO, supportedVersion);
    }

    private String emptyState() throws IOException {
        return stores.receive().finish(new StateMeta(Zxid.ZERO, ChainHash.EMPTY, 0));
    }
}
