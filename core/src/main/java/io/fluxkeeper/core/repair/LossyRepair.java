package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.AcknowledgedLog;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.state.PartialState;
import io.fluxkeeper.core.store.RowPage;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fallback for {@code --accept-loss} when {@link DirectoryRepair} has failed. It picks the checkpoint and log
 * entries that reach the highest zxid, from any peer, and salvages as many rows as possible. The peer can continue from
 * the result, but remains a learner.
 */
public final class LossyRepair {

    private final FileSystemPort files;
    private final StateStores stores;
    private final PeerId self;
    private final Algorithm algorithm;

    public LossyRepair(FileSystemPort files, StateStores stores, PeerId self, Algorithm algorithm) {
        this.files = files;
        this.stores = stores;
        this.self = self;
        this.algorithm = algorithm;
    }

    /**
     * Tries to salvage a newer state than the one that this peer has.
     *
     * @param applied this peer's currently applied zxid
     * @param report receives a message for the operator about what is lost
     * @return null if this peer was not demoted to a learner because of damage, or if no newer state can be salvaged
     */
    public @Nullable RepairResult attempt(List<RepairSource> sources, Zxid applied, Consumer<String> report)
            throws IOException {
        DamagedJournal damaged = new DamagedJournal(files);
        AcknowledgedLog acknowledged = AcknowledgedLog.read(damaged, self);
        if (!damaged.isCurrent(acknowledged.promised())) {
            return null;
        }
        List<StateCopy> copies = DirectoryRepair.statesOf(sources);
        List<Candidate> candidates = longest(copies, acknowledged, sources);
        if (candidates.isEmpty() || !candidates.get(0).end().isAfter(applied)) {
            return null;
        }
        Zxid end = candidates.get(0).end();
        Salvaged salvaged = salvage(candidates, copies, acknowledged.format());
        PartialState.Written state = salvaged.state();
        report.accept("Recovered up to " + end + " from the intact data on all peers. Lost: " + state.losses()
                + (acknowledged.last().isAfter(end) ? "; later transactions up to zxid " + acknowledged.last() : ""));
        return new RepairResult(
                files,
                self,
                algorithm,
                acknowledged,
                state.file(),
                state.meta(),
                LogRebuild.appends(ReplicatedEntry.rechained(state.meta().chain(), salvaged.entries())),
                false);
    }

    /** A checkpoint, and the entries that follow it. */
    private record Candidate(StateCopy copy, StateMeta meta, List<ReplicatedEntry> entries) {
        Zxid end() {
            return entries.isEmpty()
                    ? meta.applied()
                    : entries.get(entries.size() - 1).zxid();
        }
    }

    private record Salvaged(PartialState.Written state, List<ReplicatedEntry> entries) {}

    /** Pairs each checkpoint with the log entries that follow it, and returns the pairs that reach the highest zxid. */
    private List<Candidate> longest(List<StateCopy> copies, AcknowledgedLog acknowledged, List<RepairSource> sources)
            throws IOException {
        List<Candidate> longest = new ArrayList<>();
        for (StateCopy copy : copies) {
            StateMeta meta = copy.meta();
            if (meta == null) {
                continue;
            }
            Candidate next =
                    new Candidate(copy, meta, new LogRebuild(acknowledged, algorithm, meta).longestFrom(sources));
            longest.removeIf(earlier -> next.end().isAfter(earlier.end()));
            if (longest.isEmpty() || longest.get(0).end().equals(next.end())) {
                longest.add(next);
            }
        }
        return longest;
    }

    /**
     * Tries each candidate in turn, and returns the first one whose checkpoint can be rebuilt completely, even if that
     * checkpoint is old. If none can be rebuilt, returns the newest checkpoint with only its intact rows.
     */
    private Salvaged salvage(List<Candidate> candidates, List<StateCopy> copies, int version) throws IOException {
        for (Candidate candidate : candidates) {
            String file = new StateRebuild(candidate.copy, candidate.meta, copies).into(stores);
            if (file != null) {
                return new Salvaged(
                        new PartialState.Written(file, candidate.meta, "nothing from the checkpoint"),
                        candidate.entries);
            }
        }
        Candidate newest = Collections.max(candidates, Comparator.comparing(candidate -> candidate.meta.applied()));
        return new Salvaged(
                PartialState.write(rowsOf(newest.copy, copies), newest.meta, version, stores), newest.entries);
    }

    /**
     * Returns the rows of {@code base}, with unreadable ranges (gaps) filled from other state files. In the znode and
     * settings tables, a file with a different checkpoint may fill a gap. Such a gap is still reported as a loss,
     * because the substituted rows may be stale or incomplete. The other tables use only copies of the same checkpoint,
     * because sessions must match their recorded replies.
     */
    private static PartialState.Rows rowsOf(StateCopy base, List<StateCopy> copies) {
        List<StateCopy> others = new ArrayList<>(copies);
        others.removeIf(copy -> copy.equals(base) || copy.isEmpty());
        List<StateCopy> sameCheckpoint = others.stream()
                .filter(copy -> Objects.equals(copy.meta(), base.meta()))
                .toList();
        return (table, visitor) -> {
            StateCopy.RowSink sink = rows -> rows.forEachRow(visitor);
            List<RowPage.Range> left = new ArrayList<>();
            for (RowPage.Range gap : base.read(RowPage.Range.of(table), others, sink)) {
                left.addAll(StateCopy.merge(sameCheckpoint, gap, sink));
            }
            if (table == StateTable.ZNODES || table == StateTable.SETTINGS) {
                for (RowPage.Range gap : left) {
                    StateCopy.merge(others, gap, sink);
                }
            }
            return left;
        };
    }
}
