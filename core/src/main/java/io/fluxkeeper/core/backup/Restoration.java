package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AcceptedTail;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.DurableRecord;
import io.fluxkeeper.core.consensus.EnsembleMemory;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.OtherVersionException;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDirectory;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStores.StateReceiver;
import io.fluxkeeper.core.tree.PlanAccess;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes the data directory of a peer out of a backup. The peer is the only member of a new ensemble, which others join with empty
 * directories: so there is one copy of the past to go on with, whatever became of the ensemble that the backup is of.
 */
public final class Restoration {
    /** Further than an ensemble comes after a backup: its clients and watches insist on what they have seen there. */
    private static final long EPOCHS_AHEAD = 1_000;

    /** Of Multi-Paxos; nobody else proposes in this ensemble yet. */
    private static final long FIRST_BALLOT = 1L << Byte.SIZE;

    private final FileSystemPort files;
    private final StateDirectory stores;
    private final Options options;

    /**
     * What a peer is told once.
     *
     * @param ensembleId drawn at random
     * @param members who will belong to the ensemble, this peer included
     * @param startBits drawn at random
     */
    public record Options(
            PeerId self, Algorithm consensus, long ensembleId, MemberList members, long nowMillis, int startBits) {}

    public Restoration(FileSystemPort files, StateDirectory stores, Options options) {
        this.files = files;
        this.stores = stores;
        this.options = options;
    }

    /**
     * Reads it and makes everything durable. After a failure the directory has to be emptied.
     *
     * @return which state it is
     * @throws DataDirectoryException if the directory has data already
     * @throws DamagedBackupException if the backup cannot be used
     */
    public StateMeta run(BackupReader backup) throws IOException {
        if (!files.list().isEmpty()) {
            throw new DataDirectoryException("The data directory " + files.location()
                    + " is not empty: restore into a new one, so that nothing is overwritten.");
        }
        PeerRecovery.Options alone = new PeerRecovery.Options(
                options.self,
                options.consensus,
                EnsembleSettings.DEFAULT,
                new TreeSet<>(Set.of(options.self)),
                false,
                JournalSettings.DEFAULT,
                SemanticsVersion.known(),
                options.startBits);
        try (PeerRecovery.Recovered peer = PeerRecovery.start(files, stores, alone)) {
            StateReceiver receiver = peer.stores().receive();
            StateMachine.Loader loader = StateMachine.loader(EnsembleSettings.DEFAULT);
            StateMeta meta;
            StateMachine state;
            try {
                meta = backup.read(chunk -> take(chunk, receiver, loader));
                state = loader.finish(meta);
            } catch (OtherVersionException | DamagedStateException unusable) {
                receiver.abort();
                throw new DamagedBackupException("the backup " + unusable.getMessage());
            }
            begin(peer, receiver.finish(meta), meta, state);
            return meta;
        }
    }

    private static void take(StateChunk chunk, StateReceiver receiver, StateMachine.Loader loader) throws IOException {
        receiver.accept(chunk);
        for (int row = 0; row < chunk.keys().size(); row++) {
            loader.accept(chunk.table(), chunk.keys().get(row), chunk.values().get(row));
        }
    }

    /** The journal of a founded peer that has that state, and goes on behind it. */
    private void begin(PeerRecovery.Recovered peer, String file, StateMeta meta, StateMachine state)
            throws IOException {
        EnsembleMemory memory = peer.log().memory().with(Members.first(Set.of(options.self)));
        List<DurableRecord> records = new ArrayList<>(List.of(
                new DurableRecord.MembershipMark(Membership.FOUNDED, options.ensembleId),
                new DurableRecord.StateInstalled(file, meta.applied(), meta.chain(), meta.digest())));
        byte[] first = firstTransaction(state);
        if (options.consensus == Algorithm.ZAB) {
            long epoch = meta.applied().epoch() + EPOCHS_AHEAD;
            records.add(new DurableRecord.Epochs(epoch, epoch));
            records.add(new DurableRecord.Append(Entry.after(meta.applied(), meta.chain(), Zxid.of(epoch, 1), first)));
        } else { // slots have no gaps
            Entry entry = Entry.after(meta.applied(), meta.chain(), AcceptedTail.next(meta.applied()), first);
            records.add(new DurableRecord.Promised(FIRST_BALLOT));
            records.add(new DurableRecord.Accepted(FIRST_BALLOT, entry.zxid(), first));
            records.add(new DurableRecord.Decided(entry.zxid(), entry.chain()));
        }
        records.add(new DurableRecord.Remembered(memory));
        peer.journal()
                .append(List.of(
                        new JournalBatch(peer.lastBatch() + 1, state.semanticsVersion(), meta.applied(), records)));
    }

    /** Who belonged to the old ensemble, and where ZooKeeper's clients found it, is of the past. */
    private byte[] firstTransaction(StateMachine state) {
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation.SetData(ZnodePath.of(PlanAccess.CONFIG), new byte[0], -1));
        if (state.semanticsVersion() >= SemanticsVersion.MEMBERS && state.tree().get(MemberList.PATH) != null) {
            operations.add(new Operation.SetData(ZnodePath.of(MemberList.PATH), options.members.toBytes(), -1));
        }
        Transaction.Body body = new Transaction.Write(null, 0, true, operations, List.of(Identity.SUPER));
        return TransactionCodec.encode(
                new Transaction(options.nowMillis, new Transaction.Origin(options.self, 0, 0), body));
    }
}
