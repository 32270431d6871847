package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.DurableRecord;
import io.fluxkeeper.core.consensus.Entry;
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
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * For {@code --accept-loss}, when {@link DirectoryRepair} has failed: the newest checkpoint of any peer with all rows that can be
 * found, and the entries after it up to the first that is lost. The peer gets no vote by this, only a history to continue from.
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
     * @param applied by this peer now
     * @param report takes a sentence for the operator about what is lost
     * @return null unless damage has cost this peer its vote, and more than it has now can be saved
     */
    public @Nullable Repaired attempt(List<RepairSource> sources, Zxid applied, Consumer<String> report)
            throws IOException {
        DamagedJournal damaged = new DamagedJournal(files);
        if (!damaged.isCurrent()) {
            return null;
        }
        AcknowledgedLog acknowledged = AcknowledgedLog.read(damaged, self);
        List<StateCopy> copies = DirectoryRepair.statesOf(sources);
        StateCopy base = copies.stream()
                .filter(copy -> copy.meta() != null)
                .max(Comparator.comparing(
                        copy -> Objects.requireNonNull(copy.meta()).applied()))
                .orElse(null);
        StateMeta meta = base == null ? null : base.meta();
        if (base == null || meta == null) {
            return null;
        }
        List<Entry> entries = new LogRebuild(acknowledged, algorithm, meta).longestFrom(sources);
        Zxid end = entries.isEmpty()
                ? meta.applied()
                : entries.get(entries.size() - 1).zxid();
        if (!end.isAfter(applied)) {
            return null;
        }
        String file = new StateRebuild(base, meta, copies).into(stores);
        PartialState.Written state = file != null
                ? new PartialState.Written(file, meta, "no rows of the state")
                : PartialState.write(rowsOf(base, copies), meta, acknowledged.format(), stores);
        report.accept("History continues at " + end + " with what is intact at any peer. Lost: " + state.losses()
                + (acknowledged.last().isAfter(end) ? "; the transactions up to " + acknowledged.last() : ""));
        return new Repaired(
                files,
                self,
                algorithm,
                acknowledged,
                state.file(),
                state.meta(),
                chained(state.meta(), entries),
                false);
    }

    /** Znodes and settings of another checkpoint are better than none. Sessions must fit their replies. */
    private static PartialState.Rows rowsOf(StateCopy base, List<StateCopy> copies) {
        List<StateCopy> others = new ArrayList<>(copies);
        others.removeIf(copy -> copy.equals(base) || copy.isEmpty());
        others.sort(Comparator.comparing(copy -> !Objects.equals(copy.meta(), base.meta())));
        return (table, visitor) -> {
            boolean anyCheckpoint = table == StateTable.ZNODES || table == StateTable.SETTINGS;
            List<StateCopy> donors = others.stream()
                    .filter(copy -> anyCheckpoint || Objects.equals(copy.meta(), base.meta()))
                    .toList();
            StateCopy.RowSink sink = rows -> rows.showTo(visitor);
            List<RowPage.Range> left = new ArrayList<>();
            for (RowPage.Range gap : base.read(RowPage.Range.of(table), donors, sink)) {
                left.addAll(StateCopy.merge(donors, gap, sink));
            }
            return left;
        };
    }

    private static List<DurableRecord> chained(StateMeta state, List<Entry> entries) {
        List<DurableRecord> records = new ArrayList<>();
        long chain = state.chain();
        for (Entry entry : entries) {
            Entry next = Entry.after(entry.previous(), chain, entry.zxid(), entry.payload());
            records.add(new DurableRecord.Append(next));
            chain = next.chain();
        }
        return records;
    }
}
