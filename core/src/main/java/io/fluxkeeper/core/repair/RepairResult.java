package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.FileJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.store.StateMeta;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The result of a repair: a new state file and the log after it. Neither takes effect until it is installed. */
public final class RepairResult {

    private final FileSystemPort files;
    private final PeerId self;
    private final Algorithm algorithm;
    private final AcknowledgedLog acknowledged;
    private final String stateFile;
    private final StateMeta state;
    private final List<DurableRecord> log;
    /** Whether the repair recovered everything that the peer had acknowledged. Only then may the peer vote again. */
    private final boolean complete;

    RepairResult(
            FileSystemPort files,
            PeerId self,
            Algorithm algorithm,
            AcknowledgedLog acknowledged,
            String stateFile,
            StateMeta state,
            List<DurableRecord> log,
            boolean complete) {
        this.complete = complete;
        this.files = files;
        this.self = self;
        this.algorithm = algorithm;
        this.acknowledged = acknowledged;
        this.stateFile = stateFile;
        this.state = state;
        this.log = log;
    }

    public String stateFile() {
        return stateFile;
    }

    /**
     * Appends the repaired state, log and voter status to the stopped peer's journal as one batch. To the ensemble, the
     * peer then appears merely to have been down.
     *
     * @return false if the directory is locked, or if the peer's log, epoch or membership has moved on since it was
     *     demoted to a learner. In both cases the journal is unchanged, and the next startup deletes the new state
     *     file. In the second case, the copy of the damaged journal is also marked as unusable for further repairs
     */
    public boolean install(JournalSettings settings) throws IOException {
        try (Closeable lock = files.tryLock(PeerRecovery.LOCK_FILE)) {
            if (lock == null) {
                return false;
            }
            JournalRecovery found = JournalRecovery.read(files, self, false, false);
            if (!isStillValid(found)) {
                new DamagedJournal(files).invalidate();
                return false;
            }
            try (BlobFiles values = BlobFiles.open(files, settings);
                    FileJournal journal = FileJournal.start(files, settings, found, values)) {
                // After a lossy repair, do not mark the entries as committed: they may be from an uncommitted fork.
                Zxid committed = complete
                        ? Zxid.max(state.applied(), Zxid.min(acknowledged.committed(), acknowledged.last()))
                        : state.applied();
                journal.append(List.of(
                        new JournalBatch(journal.lastNumber() + 1, acknowledged.format(), committed, records(found))));
            }
            new DamagedJournal(files).invalidate();
            return true;
        }
    }

    private boolean isStillValid(JournalRecovery found) throws IOException {
        return new DamagedJournal(files).isCurrent(acknowledged.promised())
                && found.damageFound() == null
                && found.membership() == Membership.LEARNER
                && (!complete
                        || found.ensembleId() == acknowledged.ensembleId()
                                && found.currentEpoch() <= acknowledged.currentEpoch()
                                && votesAgreeWith(found))
                && !found.last().isAfter(end());
    }

    /**
     * Multi-Paxos: whether the restored votes match the decisions that the peer has learned since it was demoted to a
     * learner. The journal's commit position still covers those decided slots. If a restored vote for such a slot had a
     * different value, the next startup would wrongly treat that value as decided.
     */
    private boolean votesAgreeWith(JournalRecovery found) {
        long chain = state.chain();
        for (DurableRecord record : log) {
            if (record instanceof DurableRecord.Append append) {
                chain = append.entry().chain();
            } else if (record instanceof DurableRecord.Accepted vote) {
                chain = ChainHash.extend(chain, vote.slot(), vote.payload());
                if (vote.slot().equals(found.last())) {
                    return Objects.equals(found.chainAt(vote.slot()), chain);
                }
            }
        }
        return true;
    }

    private Zxid end() {
        return log.isEmpty() ? state.applied() : JournalScan.zxidOf(log.get(log.size() - 1));
    }

    private List<DurableRecord> records(JournalRecovery found) {
        long current = complete ? acknowledged.currentEpoch() : Math.max(found.currentEpoch(), end().epoch());
        long promised = Math.max(found.acceptedEpoch(), acknowledged.promised());
        List<DurableRecord> records = new ArrayList<>();
        records.add(new DurableRecord.SnapshotInstalled(stateFile, state.applied(), state.chain(), state.digest()));
        records.addAll(log);
        records.add(
                algorithm == Algorithm.ZAB
                        ? new DurableRecord.Epochs(Math.max(promised, current), current)
                        : new DurableRecord.Promised(promised));
        if (complete) {
            records.add(new DurableRecord.MembershipMark(Membership.FOUNDED, acknowledged.ensembleId()));
        }
        return records;
    }
}
