package io.fluxkeeper.core.state;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.EnsembleMemory;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.RecoveredLog;
import io.fluxkeeper.core.journal.AlgorithmFile;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DistrustedState;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FileJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.valuestore.ValuedStores;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Starts a peer from its data directory: locks it, reads the journal, loads the state that counts, brings journal and
 * state together, executes what is known committed. The steps are numbered in {@code core/docs/storage.md}.
 */
public final class PeerRecovery {
    public static final String LOCK_FILE = "peer.lock";
    /** Folded and not committed while the journal is executed; beyond, a commit. */
    private static final long UNCOMMITTED_BYTES_MAX = MemoryBudgets.ofThisJvm().dirtyRows();
    /** Of the change log, once they are committed. */
    private static final long CHANGE_LOG_BYTES_KEPT = 4 << 20;

    private final FileSystemPort files;
    private final StateDirectory stores;
    private final JournalRecovery journal;
    private final ValueFiles values;
    private final boolean acceptLoss;
    private final StateSelection selection;

    /**
     * What a peer is told once about its data directory.
     *
     * @param consensus whose records the journal holds
     * @param founding what a new ensemble's settings are: the same at all its peers
     * @param ensemble the peers that this one is configured with, itself included; null for who only looks at the data
     * @param acceptLoss the operator's {@code --accept-loss}: go on with what is left of damaged data
     * @param knows the newest semantics version that the program knows; what needs a newer one is refused
     * @param startBits drawn at random for this start
     */
    public record Options(
            PeerId self,
            Algorithm consensus,
            EnsembleSettings founding,
            @Nullable SortedSet<PeerId> ensemble,
            boolean acceptLoss,
            JournalSettings journal,
            int knows,
            int startBits) {
        /** Of a peer that is alone, or of whom nobody says whom else there is. */
        public Options(
                PeerId self,
                Algorithm consensus,
                EnsembleSettings founding,
                boolean alone,
                boolean acceptLoss,
                JournalSettings journal,
                int knows) {
            this(self, consensus, founding, alone ? new TreeSet<>(Set.of(self)) : null, acceptLoss, journal, knows, 0);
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

        /** Nobody can heal it. */
        boolean alone() {
            return ensemble != null && ensemble.size() == 1;
        }
    }

    /**
     * A peer's data, open and consistent. Closing it closes store and journal and gives the directory free.
     *
     * @param log for the broadcast; {@code applied} is as far as {@code state} was executed
     * @param lastBatch the number of the last batch in the journal; higher at each start of the same directory
     * @param versionNeeded the semantics version that is needed for what is in the journal or the state
     */
    public record Recovered(
            RecoveredLog log,
            long lastBatch,
            int versionNeeded,
            Journal journal,
            StateStore store,
            StateStores stores,
            ValueFiles values,
            StateMachine state,
            Closeable lock)
            implements AutoCloseable {
        @Override
        public void close() throws IOException {
            try (lock;
                    values;
                    journal;
                    store) {
                // Closed in the opposite order: the lock goes last.
            }
        }
    }

    /** @param acceptLoss the operator's word, if it counts for this start */
    private PeerRecovery(
            FileSystemPort files, StateDirectory stores, JournalRecovery journal, boolean acceptLoss, Options options)
            throws IOException {
        this.files = files;
        this.values = ValueFiles.open(files, options.journal());
        this.stores = stores;
        this.journal = journal;
        this.acceptLoss = acceptLoss;
        this.selection = new StateSelection(files, stores, journal, values, acceptLoss, options);
    }

    /**
     * Opens the data directory, or makes what a first start needs.
     *
     * @throws DataDirectoryException if the peer must not start on it; its message is for the operator
     */
    public static Recovered start(FileSystemPort files, StateDirectory stores, Options options) throws IOException {
        Closeable lock = files.tryLock(LOCK_FILE);
        if (lock == null) {
            throw new DataDirectoryException("The data directory " + files.location()
                    + " is in use by another process: stop that one, or give this peer a directory of its own.");
        }
        PeerRecovery recovery = null;
        try {
            boolean acceptLoss = options.acceptLoss() && !EnsembleFile.saysLossWasAccepted(files);
            boolean alone = options.alone() && !EnsembleFile.listsOtherVoters(files, options.self());
            JournalRecovery journal = JournalRecovery.read(
                    files,
                    options.self(),
                    alone,
                    acceptLoss,
                    options.knows(),
                    applied -> checkpointAt(applied, stores));
            AlgorithmFile.require(files, options.consensus(), journal);
            recovery = new PeerRecovery(files, stores, journal, acceptLoss, options);
            return recovery.finish(options, lock);
        } catch (IOException | RuntimeException failure) {
            try (lock;
                    ValueFiles read = recovery == null ? null : recovery.values;
                    Closeable opened = recovery == null ? null : recovery.selection::closeStore) {
                throw failure;
            }
        }
    }

    /**
     * What the peer remembers of its ensemble, with this start, durably. Where nothing says who the members are, they are those
     * that it is configured with.
     */
    private EnsembleMemory begin(Options options) throws IOException {
        SortedSet<PeerId> configured = options.ensemble();
        EnsembleMemory memory = remembered();
        if (configured == null) {
            return memory;
        }
        Members members = memory.members();
        if (members != null && !acceptLoss && !canFind(members, configured, memory.written())) {
            throw new DataDirectoryException(
                    "The data directory " + files.location() + " belongs to an ensemble of the peers "
                            + members.inWords() + ", and this peer is started with " + inWords(configured)
                            + ": no majority of them would be there. Start it with all of these peers in --ensemble, and keep the"
                            + " directory. If the others are lost for good, start it once with --accept-loss.");
        }
        if (journal.membership() == Membership.FOUNDED) {
            memory = memory.belongingTo(configured);
        }
        if (options.acceptLoss() && !acceptLoss) {
            journal.note(
                    "This peer has served since it was started with --accept-loss, which counts for one start: to use it"
                            + " again, start the peer once without it.");
        }
        memory = memory.with(memory.starts().next(options.startBits()))
                .withLossAccepted(memory.lossAccepted() && options.acceptLoss());
        EnsembleFile.write(files, memory);
        return memory;
    }

    /** Whether this peer can find a majority. @param written whether the state has a member list, with addresses */
    private static boolean canFind(Members members, SortedSet<PeerId> configured, boolean written) {
        return written || members.quorum().isReachedBy(configured);
    }

    /** Only a restore writes a promise without a membership. Going on would bootstrap an ensemble without the backup. */
    private void refuseDamagedRestore() throws DataDirectoryException {
        if (journal.membership() == Membership.NONE
                && journal.acceptedEpoch() > 0
                && !journal.note().isEmpty()) {
            throw new DataDirectoryException("The data directory " + files.location()
                    + " was restored from a backup and is damaged: empty it and restore again. " + journal.note());
        }
    }

    private EnsembleMemory remembered() throws IOException {
        try {
            return EnsembleFile.read(files);
        } catch (EnsembleFile.Damaged damaged) {
            selection.ruleOutRepair();
            journal.loseVote(String.valueOf(damaged.getMessage()));
            return EnsembleMemory.NONE;
        }
    }

    private static String inWords(SortedSet<PeerId> configured) {
        return configured.size() == 1
                ? "peer " + configured.first() + " alone"
                : "the peers "
                        + String.join(
                                ", ", configured.stream().map(PeerId::toString).toList());
    }

    private Recovered finish(Options options, Closeable lock) throws IOException {
        EnsembleMemory memory = begin(options);

        ValuedStores valued = new ValuedStores(stores, values);
        StateStore opened = valued.with(selection.select());
        StateMachine state = selection.state();
        refuseDamagedRestore();
        selection.keepDamagedJournal();
        if (journal.membership() == Membership.LEARNER) {
            valued.keepAllUntilInService();
        }
        journal.raiseFormat(state.semanticsVersion());
        FileJournal written = FileJournal.start(files, options.journal(), journal, values);
        try {
            if (acceptLoss) {
                stores.keepAllBut(opened.fileName());
            } else {
                stores.keepDamaged(selection.givenUp(opened));
            }
            stores.deleteAllBut(opened.fileName());
            DistrustedState.forget(files);
            Zxid committed = Zxid.max(journal.committed(), opened.meta().applied());
            Zxid applied = execute(opened, committed);
            if (!acceptLoss && journal.membership() == Membership.FOUNDED) {
                forgetDamaged(opened, selection.replacesListed(opened));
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
                    memory,
                    acceptLoss,
                    journal.note());
            return new Recovered(
                    log, written.lastNumber(), journal.format(), written, opened, valued, values, state, lock);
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

    /** Only its description is read here. If its rows turn out damaged, the peer loses its vote then. */
    private static JournalRecovery.@Nullable Checkpoint checkpointAt(Zxid applied, StateDirectory stores)
            throws IOException {
        for (String name : stores.names()) {
            try (StateStore candidate = stores.open(name)) {
                if (candidate.meta().applied().equals(applied)) {
                    return new JournalRecovery.Checkpoint(name, candidate.meta().chain());
                }
            } catch (DamagedStateException unusable) {
                // It is no checkpoint; loading the state says what is wrong with it.
            }
        }
        return null;
    }

    /** The state is whole: what was damaged before is not needed to heal. @param rebuilt and not committed yet */
    private void forgetDamaged(StateStore sound, boolean rebuilt) throws IOException {
        if (rebuilt) {
            sound.commit();
        }
        stores.deleteDamaged();
    }

    /** Executes what is known committed, and folds it; gives the last transaction executed. */
    private Zxid execute(StateStore into, Zxid committed) throws IOException {
        StateMachine state = selection.state();
        Zxid applied = into.meta().applied();
        Entry last = null;
        for (Entry entry : journal.entries()) {
            if (entry.zxid().isAfter(applied) && !entry.zxid().isAfter(committed)) {
                state.apply(entry.zxid(), entry.payload());
                last = entry;
                if (state.untoldBytes() > UNCOMMITTED_BYTES_MAX) {
                    fold(into, entry);
                    into.commit();
                    state.committed(entry.zxid(), CHANGE_LOG_BYTES_KEPT);
                }
            }
        }
        if (last == null) {
            return applied;
        }
        fold(into, last);
        return last.zxid();
    }

    private void fold(StateStore into, Entry last) throws IOException {
        StateMachine state = selection.state();
        into.fold(new StateDelta(last.zxid(), last.chain(), state.digest(), state.takeChanges()));
    }
}
