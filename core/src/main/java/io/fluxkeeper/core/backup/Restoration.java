package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.InitialState;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStores.StateReceiver;
import io.fluxkeeper.core.store.UnsupportedStateVersionException;
import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * Restores a backup into a peer's data directory. The directory belongs to no ensemble until the peers bootstrap one,
 * as new peers do ({@link io.fluxkeeper.core.consensus.membership.Bootstrap}).
 *
 * <p>The same backup may be restored on several peers. The log entries that a restore writes are uncommitted and depend
 * only on the backup and the chosen epoch, so the first leader can replace or commit them.
 */
public final class Restoration {
    /**
     * The lowest journal format version that a restore writes. Older releases cannot open this format, which is
     * intended: they would let peers with empty data directories elect a leader that lacks the backup.
     */
    private static final int FORMAT_MIN = 6;

    /**
     * The origin of the transactions that a restore writes. It is a constant, so that peers restored separately have
     * the same transaction at the same zxid.
     */
    private static final Transaction.Origin ORIGIN = new Transaction.Origin(new PeerId(1), 0, 0);

    /**
     * The Multi-Paxos ballot of the entries that a restore writes. It cannot conflict with another ballot, because the
     * new ensemble has no proposer yet.
     */
    private static final long FIRST_BALLOT = 1L << Byte.SIZE;

    private static final int BATCH_RECORDS_MAX = 1_000;

    /**
     * A directory that file systems create at their mount point. A data directory that contains only this entry counts
     * as empty.
     */
    private static final String LOST_AND_FOUND = "lost+found";

    /** An empty file that exists while a restore runs. Without it, a half-written directory would look like a new peer's. */
    private static final String UNFINISHED = "restore.unfinished";

    /** An empty file that makes the restored peer {@linkplain #leaseWaitMillis wait out} the old ensemble's leases. */
    public static final String WAIT = "restore.wait";

    private final FileSystemPort files;
    private final StateDirectory stores;
    private final Options options;

    /**
     * The options for a restore.
     *
     * @param ensembleId unused: the id is chosen at bootstrap
     * @param startBits the random nonce that identifies this boot
     */
    public record Options(PeerId self, Algorithm consensus, long ensembleId, long nowMillis, int startBits) {
        public Options(PeerId self, Algorithm consensus, long nowMillis, int startBits) {
            this(self, consensus, 0, nowMillis, startBits);
        }
    }

    public Restoration(FileSystemPort files, StateDirectory stores, Options options) {
        this.files = files;
        this.stores = stores;
        this.options = options;
    }

    /** A backup that can be read more than once. */
    @FunctionalInterface
    public interface Source {
        /** See {@link BackupReader#read}. */
        StateMeta read(BackupReader.ChunkConsumer consumer) throws IOException;
    }

    /**
     * Verifies the whole backup, and only then durably writes the directory. If writing fails, the directory must be
     * emptied before a retry.
     *
     * @param clientsStopped whether the operator vouches that no client still holds a lease of the old ensemble
     * @return the metadata of the restored state
     * @throws DataDirectoryException if the directory is not empty
     * @throws DamagedBackupException if the backup cannot be used
     */
    public StateMeta run(Source backup, boolean clientsStopped) throws IOException {
        requireEmpty();
        StateMachine state = markAndLoad(backup);
        requireEmpty(); // another restore may have run meanwhile
        Source filtered = consumer -> {
            MemberListFilter rows = new MemberListFilter(state, consumer);
            return rows.filteredMeta(backup.read(rows));
        };
        StateMeta meta = write(
                filtered,
                state.semanticsVersion(),
                state.lastTimeMillis(),
                state.sessions(),
                epoch -> EpochLeap.after(epoch, options.nowMillis - state.lastTimeMillis()));
        if (!clientsStopped) {
            files.create(WAIT).close();
            files.syncDirectory();
        }
        unmark();
        return meta;
    }

    /**
     * Returns how long a starting peer must delay the bootstrap, so that the old ensemble's lock holders have stopped:
     * the longest session timeout that the backup allows or contains. Each start waits anew, so no clock has to be
     * trusted. Zero unless the peer has a restored backup and no ensemble yet.
     */
    public static int leaseWaitMillis(FileSystemPort files, PeerRecovery.Recovered peer) throws IOException {
        if (!files.list().contains(WAIT)) {
            return 0;
        }
        if (InitialState.of(peer.log()) == null) {
            files.delete(WAIT);
            return 0;
        }
        int millis = peer.state().settings().sessionTimeoutMillisMax();
        for (StateMachine.SessionView session : peer.state().sessions()) {
            millis = Math.max(millis, session.timeoutMillis());
        }
        return millis;
    }

    /** A rejected backup leaves the directory as it was. */
    private StateMachine markAndLoad(Source backup) throws IOException {
        if (files.list().contains(UNFINISHED)) {
            return load(backup);
        }
        files.create(UNFINISHED).close();
        files.syncDirectory();
        try {
            return load(backup);
        } catch (IOException rejected) {
            unmark();
            throw rejected;
        }
    }

    private void unmark() throws IOException {
        files.delete(UNFINISHED);
        files.syncDirectory();
    }

    /** @throws DataDirectoryException if a restore into the directory is running, or has failed or been interrupted */
    public static void requireFinished(FileSystemPort files) throws IOException {
        if (files.list().contains(UNFINISHED)) {
            throw new DataDirectoryException("The restore into " + files.location()
                    + " has not finished. Unless it is still running, empty the directory and restore again.");
        }
    }

    /**
     * Writes the final state of a service that has stopped permanently. No write is lost, so its sessions stay alive.
     *
     * @param state a state of the newest semantics version, without a member list; it is read once, and not verified
     * @param timeMillis the time of the state's last transaction
     */
    public StateMeta adopt(Source state, long timeMillis) throws IOException {
        requireEmpty();
        return write(state, SemanticsVersion.known(), timeMillis, List.of(), EpochLeap::afterFinal);
    }

    private void requireEmpty() throws IOException {
        if (!Set.of(LOST_AND_FOUND, UNFINISHED).containsAll(files.list())) {
            requireFinished(files);
            throw new DataDirectoryException("The data directory " + files.location()
                    + " is not empty: restore into a new or empty directory. A restore never overwrites"
                    + " existing data.");
        }
    }

    /** Opens the directory as a starting peer does. */
    public PeerRecovery.Recovered open() throws IOException {
        PeerRecovery.Options standalone = new PeerRecovery.Options(
                options.self,
                options.consensus,
                EnsembleSettings.DEFAULT,
                new TreeSet<>(Set.of(options.self)),
                false,
                JournalSettings.DEFAULT,
                SemanticsVersion.known(),
                options.startBits);
        return PeerRecovery.start(files, stores, standalone);
    }

    private StateMeta write(
            Source rows,
            int version,
            long timeMillis,
            Iterable<StateMachine.SessionView> expired,
            LongUnaryOperator leap)
            throws IOException {
        try (PeerRecovery.Recovered peer = open()) {
            StateReceiver receiver = peer.stores().receive();
            StateMeta meta;
            try {
                meta = rows.read(receiver::accept);
            } catch (IOException failed) {
                receiver.abort();
                throw failed;
            }
            long epoch = leap.applyAsLong(meta.applied().epoch());
            writeInitialJournal(peer, receiver, meta, version, epoch, firstTransactions(timeMillis, expired));
            return meta;
        }
    }

    /**
     * Verifies the whole backup and returns its state. To save memory, most of the tree is left out of the returned
     * state.
     */
    public static StateMachine load(Source backup) throws IOException {
        // Keep only the member list, so that a restore needs no heap for the tree.
        StateMachine.Loader loader =
                StateMachine.loader(EnsembleSettings.DEFAULT, new LocalState(Zxid.ZERO, Set.of(MemberList.PATH), 0));
        try {
            return loader.finish(backup.read(chunk -> {
                for (int row = 0; row < chunk.keys().size(); row++) {
                    loader.accept(
                            chunk.table(), chunk.keys().get(row), chunk.values().get(row));
                }
            }));
        } catch (UnsupportedStateVersionException | DamagedStateException unusable) {
            throw new DamagedBackupException("the backup " + unusable.getMessage());
        }
    }

    /** Writes the journal of a peer that has the restored state and belongs to no ensemble yet. */
    private void writeInitialJournal(
            PeerRecovery.Recovered peer,
            StateReceiver receiver,
            StateMeta backup,
            int version,
            long epoch,
            List<byte[]> first)
            throws IOException {
        boolean zab = options.consensus == Algorithm.ZAB;
        // Peers compare this chain hash to tell whether they restored the same backup. An imported backup has no chain
        // hash of its own, so mix in the state digest to tell such backups apart.
        long chain = ChainHash.extend(backup.chain() ^ backup.digest(), backup.applied(), new byte[0]);
        StateMeta base = new StateMeta(zab ? backup.applied() : paxosBase(epoch, first.size()), chain, backup.digest());
        List<DurableRecord> records = new ArrayList<>();
        records.add(new DurableRecord.SnapshotInstalled(receiver.finish(base), base.applied(), chain, base.digest()));
        records.addAll(zab ? zabLog(base, epoch, first) : paxosLog(base, first));
        int format = Math.max(FORMAT_MIN, version);
        long batch = peer.lastBatch();
        for (int from = 0; from < records.size(); from += BATCH_RECORDS_MAX) {
            List<DurableRecord> part = records.subList(from, Math.min(records.size(), from + BATCH_RECORDS_MAX));
            peer.journal().append(List.of(new JournalBatch(++batch, format, base.applied(), part)));
        }
    }

    /**
     * Returns the zxid to give the restored state under Multi-Paxos. A Paxos log cannot skip slots to reach the new
     * epoch, so the state itself gets a later zxid, as if all skipped slots held no-ops. The zxid is chosen so that the
     * last entry written by the restore lands in the first slot of the new epoch. A peer whose log has reached that
     * epoch therefore has all of the restore's entries.
     */
    private static Zxid paxosBase(long epoch, int entries) {
        return Zxid.of(epoch - 1, Zxid.COUNTER_MAX - (entries - 1));
    }

    private static List<DurableRecord> zabLog(StateMeta meta, long epoch, List<byte[]> transactions) {
        List<DurableRecord> records = new ArrayList<>(List.of(new DurableRecord.Epochs(epoch, epoch)));
        entries(meta, Zxid.of(epoch, 1), transactions).forEach(entry -> records.add(new DurableRecord.Append(entry)));
        return records;
    }

    private static List<DurableRecord> paxosLog(StateMeta meta, List<byte[]> transactions) {
        List<DurableRecord> records = new ArrayList<>(List.of(new DurableRecord.Promised(FIRST_BALLOT)));
        for (ReplicatedEntry entry : entries(meta, AcceptedTail.next(meta.applied()), transactions)) {
            records.add(new DurableRecord.Accepted(FIRST_BALLOT, entry.zxid(), entry.payload()));
        }
        return records;
    }

    private static List<ReplicatedEntry> entries(StateMeta meta, Zxid first, List<byte[]> transactions) {
        ReplicatedEntry last = ReplicatedEntry.after(meta.applied(), meta.chain(), first, transactions.get(0));
        List<ReplicatedEntry> entries = new ArrayList<>(List.of(last));
        for (byte[] transaction : transactions.subList(1, transactions.size())) {
            last = ReplicatedEntry.after(last.zxid(), last.chain(), AcceptedTail.next(last.zxid()), transaction);
            entries.add(last);
        }
        return entries;
    }

    /**
     * Returns the transactions that clear the old addresses from {@code /zookeeper/config} and expire all sessions. If
     * the sessions survived, a client could resume its session without noticing that its writes since the backup are
     * lost. The client would also hold locks again that it released after the backup.
     */
    private static List<byte[]> firstTransactions(long timeMillis, Iterable<StateMachine.SessionView> expired) {
        Operation clearConfig = new Operation.SetData(ZnodePath.of(WriteAuthorizer.CONFIG), new byte[0], -1);
        List<byte[]> transactions = new ArrayList<>();
        transactions.add(encode(
                timeMillis, new Transaction.Write(null, 0, true, List.of(clearConfig), List.of(Identity.SUPER))));
        for (StateMachine.SessionView session : expired) {
            transactions.add(encode(timeMillis, new Transaction.ExpireSession(session.id(), session.generation())));
        }
        return transactions;
    }

    private static byte[] encode(long timeMillis, Transaction.Body body) {
        return TransactionCodec.encode(new Transaction(timeMillis, ORIGIN, body));
    }
}
