package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a damaged data directory without losing acknowledged writes. The repair needs all rows of one checkpoint,
 * plus every later log entry that this peer acknowledged. It searches the files of all peers for them. The search runs
 * while the peer is up and changes no file that the peer uses. {@link RepairResult#install} installs the result after
 * the peer has stopped.
 */
public final class DirectoryRepair {

    private final FileSystemPort files;
    private final StateStores stores;
    private final PeerId self;
    private final Algorithm algorithm;
    private final AcknowledgedLog acknowledged;

    private DirectoryRepair(
            FileSystemPort files, StateStores stores, PeerId self, Algorithm algorithm, AcknowledgedLog acknowledged) {
        this.files = files;
        this.stores = stores;
        this.self = self;
        this.algorithm = algorithm;
        this.acknowledged = acknowledged;
    }

    /**
     * Prepares a repair.
     *
     * @param stores gives access to the state files but not to their blobs, which are repaired separately
     * @return null if this peer was not demoted to a learner because of damage, or if its last acknowledged entry is
     *     unknown
     */
    public static @Nullable DirectoryRepair of(
            FileSystemPort files, StateStores stores, PeerId self, Algorithm algorithm) throws IOException {
        DamagedJournal damaged = new DamagedJournal(files);
        AcknowledgedLog acknowledged = AcknowledgedLog.read(damaged, self);
        return !damaged.isCurrent(acknowledged.promised()) || !acknowledged.isEndKnown()
                ? null
                : new DirectoryRepair(files, stores, self, algorithm, acknowledged);
    }

    /** The last entry that the peer had acknowledged; under Multi-Paxos, the last decided one. */
    public Zxid acknowledgedUpTo() {
        return acknowledged.last();
    }

    /**
     * Tries to rebuild the state and the log from the given sources.
     *
     * @param sources the peers to read from; list this peer first, since its files are the cheapest to read
     * @return null if a row or entry is damaged in every source
     * @throws IOException if a source fails; another attempt may succeed
     */
    public @Nullable RepairResult attempt(List<RepairSource> sources) throws IOException {
        List<StateCopy> copies = statesOf(sources);
        for (StateCopy base : copies) {
            StateMeta meta = base.meta();
            if (meta == null) {
                continue;
            }
            List<DurableRecord> log = new LogRebuild(acknowledged, algorithm, meta).from(sources);
            String file = log == null ? null : new StateRebuild(base, meta, copies).into(stores);
            if (log != null && file != null) {
                return new RepairResult(files, self, algorithm, acknowledged, file, meta, log, true);
            }
        }
        return null;
    }

    static List<StateCopy> statesOf(List<RepairSource> sources) throws IOException {
        List<StateCopy> copies = new ArrayList<>();
        for (RepairSource source : sources) {
            copies.addAll(source.states());
        }
        return copies;
    }
}
