package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.journal.AlgorithmFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DistrustedState;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.journal.RecoveryTable;
import io.fluxkeeper.core.journal.RecoveryTable.Finding;
import io.fluxkeeper.core.journal.RecoveryTable.OtherStates;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.valuestore.BlobStateStores;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a peer from its data directory at startup: locks the directory, reads the journal, loads the checkpoint,
 * reconciles the two, and replays the entries known to be committed. The steps are numbered in
 * {@code core/docs/internals/storage.md}.
 */
public final class PeerRecovery {
    public static final String LOCK_FILE = "peer.lock";
    /** During replay, a checkpoint is committed whenever the dirty rows exceed this size. */
    private static final long UNCOMMITTED_BYTES_MAX = MemoryBudgets.ofThisJvm().dirtyRows();
    /** The bytes of change log kept in memory after a checkpoint during replay. */
    private static final long CHANGE_LOG_BYTES_KEPT = 4 << 20;

    private final FileSystemPort files;
    private final StateDirectory stores;
    private final JournalRecovery journal;
    private final BlobFiles values;
    private final boolean acceptLoss;
    private final StateSelection selection;

    /**
     * The options for opening a data directory.
     *
     * @param consensus the algorithm whose records the journal holds
     * @param founding the initial settings of a new ensemble; must be the same on all peers
     * @param ensemble the configured peers, including this one; null for tools that only inspect the data
     * @param acceptLoss the operator's {@code --accept-loss}: continue with what is left of damaged data
     * @param supportedVersion the newest semantics version that this release supports; data that needs a newer one is
     *     rejected
     * @param startBits random bits that identify this startup of the peer
     */
    public record Options(
            PeerId self,
            Algorithm consensus,
            EnsembleSettings founding,
            @Nullable SortedSet<PeerId> ensemble,
            boolean acceptLoss,
            JournalSettings journal,
            int supportedVersion,
            int startBits) {
        /** Options for a standalone peer, or for a peer whose ensemble is unspecified. */
        public Options(
                PeerId self,
                Algorithm consensus,
                EnsembleSettings founding,
                boolean alone,
                boolean acceptLoss,
                JournalSettings journal,
                int supportedVersion) {
            this(
                    self,
                    consensus,
                    founding,
                    alone ? new TreeSet<>(Set.of(self)) : null,
                    acceptLoss,
                    journal,
                    supportedVersion,
                    0);
        }

        public Options(
                PeerId self,
                Algorithm consensus,
                EnsembleSettings founding,
                boolean alone,
                boolean acceptLoss,
                JournalSettings journal) {
            this(self, consensus, founding, alone, acceptLoss, journal, SemanticsVersion.known());
        }

        /** Whether the peer is standalone, so that no other peer can repair it. */
        boolean alone() {
            return ensemble != null && ensemble.size() == 1;
        }
    }

    /**
     * A peer's data, open and consistent. Closing it closes the store and the journal and unlocks the directory.
     *
     * @param log the log for the broadcast; its {@code applied} is the zxid of {@code state}
     * @param lastBatch the number of the last batch in the journal; increases with each startup of the same directory
     * @param versionNeeded the semantics version required by the journal and the state
     */
    public record Recovered(
            RecoveredLog log,
            long lastBatch,
            int versionNeeded,
            Journal journal,
            StateStore store,
            StateStores stores,
            BlobFiles values,
            StateMachine state,
            Closeable lock)
            implements AutoCloseable {
        @Override
        public void close() throws IOException {
            try (lock;
                    values;
                    journal;
                    store) {
                // Resources close in reverse order, so the lock is released last.
            }
        }
    }

    /** @param acceptLoss whether {@code --accept-loss} is given and takes effect in this run */
    private PeerRecovery(
            FileSystemPort files, StateDirectory stores, JournalRecovery journal, boolean acceptLoss, Options options)
            throws IOException {
        this.files = files;
        this.values = BlobFiles.open(files, options.journal());
        this.stores = stores;
        this.journal = journal;
        this.acceptLoss = acceptLoss;
        this.selection = new StateSelection(files, stores, journal, values, options);
    }

    /**
     * Opens the data directory, initializing it on the first startup.
     *
     * @throws DataDirectoryException if the peer must not start on this directory; the message is for the operator
     */
    public static Recovered start(FileSystemPort files, StateDirectory stores, Options options) throws IOException {
        Closeable lock = files.tryLock(LOCK_FILE);
        if (lock == null) {
            throw new DataDirectoryException("The data directory " + files.location()
                    + " is in use by another process: stop that process, or use a different data directory.");
        }
        PeerRecovery recovery = null;
        try {
            boolean acceptLoss = options.acceptLoss() && !EnsembleFile.isLossAccepted(files);
            boolean alone = options.alone() && !EnsembleFile.listsOtherVoters(files, options.self());
            JournalRecovery journal = JournalRecovery.read(
                    files,
                    options.self(),
                    alone,
                    acceptLoss,
                    options.supportedVersion(),
                    applied -> checkpointAt(applied, stores));
            AlgorithmFile.require(files, options.consensus(), journal);
            recovery = new PeerRecovery(files, stores, journal, acceptLoss, options);
            return recovery.finish(options, lock);
        } catch (IOException | RuntimeException failure) {
            try (lock;
                    BlobFiles read = recovery == null ? null : recovery.values;
                    Closeable opened = recovery == null ? null : recovery.selection::closeStore) {
                throw failure;
            }
        }
    }

    /**
     * Durably records this startup in the persisted membership, and returns the updated membership. If no membership is
     * stored, the configured peers become the members.
     */
    private PersistedMembership recordBoot(Options options) throws IOException {
        SortedSet<PeerId> configured = options.ensemble();
        PersistedMembership membership = readMembership();
        if (configured == null) {
            return membership;
        }
        JointConfig members = membership.members();
        if (members != null && membership.lacksQuorumAmong(configured) && !membership.hasReplacedSomeOf(configured)) {
            journal.found(
                    Finding.QUORUM_NOT_CONFIGURED,
                    "The configured peers cannot form a majority",
                    "The data directory " + files.location() + " belongs to an ensemble of the peers "
                            + members.describe() + ", but this peer is configured with " + describe(configured)
                            + ", which cannot form a majority. Keep the directory and list all members in --ensemble."
                            + " If the other members are permanently lost, start once with --accept-loss.");
        }
        if (journal.membership() == Membership.FOUNDED) {
            membership = membership.withInitialConfig(configured);
        }
        if (options.acceptLoss() && !acceptLoss) {
            journal.note("--accept-loss is ignored: it applies to one start only and was already used."
                    + " To use the flag again, first start the peer once without it.");
        }
        membership = membership
                .with(membership.boots().next(options.startBits()))
                .withLossAccepted(membership.lossAccepted() && options.acceptLoss());
        if (membership.syncedBallot() > journal.acceptedEpoch()) {
            membership = membership.withSyncedBallot(0); // the journal that it describes is lost
        }
        EnsembleFile.write(files, membership);
        return membership;
    }

    /**
     * Refuses to start if the directory was restored from a backup and is damaged. Starting would bootstrap a new
     * ensemble without the backup's data. Only a restored directory has an accepted epoch but no membership.
     */
    private void refuseDamagedRestore() throws DataDirectoryException {
        if (journal.membership() == Membership.NONE
                && journal.acceptedEpoch() > 0
                && !journal.note().isEmpty()) {
            throw new DataDirectoryException("The data directory " + files.location()
                    + " was restored from a backup and is damaged. Empty the directory and restore again. "
                    + journal.note());
        }
    }

    private PersistedMembership readMembership() throws IOException {
        try {
            return EnsembleFile.read(files);
        } catch (EnsembleFile.Damaged damaged) {
            journal.found(Finding.MEMBERSHIP_FILE_DAMAGED, String.valueOf(damaged.getMessage()));
            return PersistedMembership.NONE;
        }
    }

    private static String describe(SortedSet<PeerId> configured) {
        return configured.size() == 1
                ? "peer " + configured.first() + " alone"
                : "the peers "
                        + String.join(
                                ", ", configured.stream().map(PeerId::toString).toList());
    }

    private Recovered finish(Options options, Closeable lock) throws IOException {
        PersistedMembership membership = recordBoot(options);

        BlobStateStores blobStores = new BlobStateStores(stores, values);
        StateStore opened = blobStores.with(selection.select());
        StateMachine state = selection.state();
        refuseDamagedRestore();
        selection.keepDamagedJournal();
        if (journal.membership() == Membership.LEARNER) {
            blobStores.pauseCompactionUntilServing();
        }
        journal.raiseFormat(state.semanticsVersion());
        FileJournal written = FileJournal.start(files, options.journal(), journal, values);
        try {
            OtherStates others = RecoveryTable.otherStates(journal.situation());
            if (others == OtherStates.KEEP_ALL) {
                stores.keepAllBut(opened.fileName());
            } else {
                stores.keepDamaged(selection.abandonedFile(opened));
            }
            stores.deleteAllBut(opened.fileName());
            DistrustedState.clear(files);
            Zxid committed = Zxid.max(journal.committed(), opened.meta().applied());
            Zxid applied = replay(opened, committed);
            if (others == OtherStates.DELETE) {
                deleteDamagedStates(opened, selection.replacesJournalStateFile(opened));
            }
            RecoveredLog log = new RecoveredLog(
                    journal.membership(),
                    journal.ensembleId(),
                    journal.acceptedEpoch(),
                    journal.currentEpoch(),
                    journal.base(),
                    journal.baseChain(),
                    journal.entries(),
                    applied,
                    committed,
                    journal.accepted(),
                    membership,
                    acceptLoss,
                    journal.note());
            return new Recovered(
                    log, written.lastNumber(), journal.format(), written, opened, blobStores, values, state, lock);
        } catch (UnknownFormatException newer) {
            try (written) {
                throw new DataDirectoryException(String.valueOf(newer.getMessage()));
            }
        } catch (IOException | RuntimeException failure) {
            try (written) {
                throw failure;
            }
        }
    }

    /**
     * Finds the checkpoint at that zxid by reading only the metadata of each state file. The rows are not verified
     * here. If they turn out to be damaged when the state is loaded, the peer loses its vote.
     */
    private static JournalRecovery.@Nullable Checkpoint checkpointAt(Zxid applied, StateDirectory stores)
            throws IOException {
        for (String name : stores.names()) {
            try (StateStore candidate = stores.open(name)) {
                if (candidate.meta().applied().equals(applied)) {
                    return new JournalRecovery.Checkpoint(name, candidate.meta().chain());
                }
            } catch (DamagedStateException unusable) {
                // Not usable as a checkpoint. The damage is reported when the state is loaded.
            }
        }
        return null;
    }

    /**
     * Deletes the damaged state files, which are no longer needed for repair once the state is intact.
     *
     * @param rebuilt whether the state was rebuilt and must be committed first
     */
    private void deleteDamagedStates(StateStore intact, boolean rebuilt) throws IOException {
        if (rebuilt) {
            intact.commit();
        }
        stores.deleteDamaged();
    }

    /**
     * Replays the entries known to be committed, flushes the changes to the store, and returns the last applied zxid.
     */
    private Zxid replay(StateStore into, Zxid committed) throws IOException {
        StateMachine state = selection.state();
        Zxid applied = into.meta().applied();
        ReplicatedEntry last = null;
        for (ReplicatedEntry entry : journal.entries()) {
            if (entry.zxid().isAfter(applied) && !entry.zxid().isAfter(committed)) {
                state.apply(entry.zxid(), entry.checksummed());
                last = entry;
                if (state.dirtyBytes() > UNCOMMITTED_BYTES_MAX || state.dirtyRowCount() >= state.checkpointRowsMax()) {
                    flush(into, entry);
                    into.commit();
                    state.committed(entry.zxid(), CHANGE_LOG_BYTES_KEPT);
                }
            }
        }
        if (last == null) {
            return applied;
        }
        flush(into, last);
        return last.zxid();
    }

    private void flush(StateStore into, ReplicatedEntry last) throws IOException {
        StateMachine state = selection.state();
        into.stage(new StateDelta(last.zxid(), last.chain(), state.digest(), state.takeChanges()));
    }
}
