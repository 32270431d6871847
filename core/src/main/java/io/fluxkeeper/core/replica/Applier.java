package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.blob.BlobLoader;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.fifo.FifoProcessor;
import io.fluxkeeper.core.replica.maintenance.ConsistencyChecker;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.replica.recipe.RecipeStreams;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.replica.sequencer.VersionRaiser;
import io.fluxkeeper.core.replica.session.SessionProcessor;
import io.fluxkeeper.core.replica.write.WriteProcessor;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.watch.Watches;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies committed log entries to the state machine in order, and notifies the processors. An entry that commits
 * during one input batch is applied at the end of the next batch. This delay lets the first batch's peer messages and
 * journal records go out early, so the other peers and the disk can work while this peer applies the entry.
 */
final class Applier {

    /**
     * Applying pauses when this many bytes of dirty rows are waiting to be flushed to the store. The limit counts dirty
     * rows rather than log bytes, because a small transaction can change many rows.
     */
    private static final long SLICE_BYTES = MemoryBudgets.ofThisJvm().dirtyRows();

    private static final int LOOKAHEAD_ENTRIES = 32;

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private final VersionRaiser raiser;
    private final WriteProcessor writes;
    private final ReadProcessor reads;
    private final SessionProcessor sessions;
    private final Watches watches;
    private final RecipeStreams recipes;
    private final FifoProcessor fifo;
    private final ConsistencyChecker digests;
    private final BlobLoader values;
    private final Checkpointer checkpointer;

    /** Entries committed in the current input batch. */
    private List<ReplicatedEntry> delivered = new ArrayList<>();

    /** Entries committed in earlier input batches and not yet applied. */
    private List<ReplicatedEntry> due = new ArrayList<>();

    /** Whether the last call of {@link #executeDue} left entries unapplied. */
    private boolean backlog;

    private boolean storeBehind;

    /** The last zxid reported to the host as applied. */
    private Zxid reportedZxid;

    Applier(
            ReplicaContext context,
            LeaderSequencer sequencer,
            VersionRaiser raiser,
            WriteProcessor writes,
            ReadProcessor reads,
            SessionProcessor sessions,
            Watches watches,
            RecipeStreams recipes,
            FifoProcessor fifo,
            ConsistencyChecker digests,
            BlobLoader values,
            Checkpointer checkpointer) {
        this.context = context;
        this.sequencer = sequencer;
        this.raiser = raiser;
        this.writes = writes;
        this.reads = reads;
        this.sessions = sessions;
        this.watches = watches;
        this.recipes = recipes;
        this.fifo = fifo;
        this.digests = digests;
        this.values = values;
        this.reportedZxid = context.state.applied();
        this.checkpointer = checkpointer;
    }

    void add(ReplicatedEntry entry) {
        delivered.add(entry);
    }

    /**
     * Whether entries committed in earlier batches are ready to apply. False while back-pressure from the store pauses
     * applying.
     */
    boolean hasDueEntries() {
        return !due.isEmpty() && !waitsForStore();
    }

    void storeBehind(boolean behind) {
        storeBehind = behind;
    }

    private boolean waitsForStore() {
        return backlog && storeBehind;
    }

    /** Applies the entries committed in earlier input batches, until the dirty rows reach {@link #SLICE_BYTES}. */
    void executeDue(List<ReplicaEffect> effects) {
        if (waitsForStore()) {
            return;
        }
        int executed = 0;
        while (executed < due.size() && (executed == 0 || context.state.dirtyBytes() < SLICE_BYTES)) {
            if (executed % LOOKAHEAD_ENTRIES == 0 && executed + 1 < due.size()) {
                lookAhead(executed);
            }
            execute(due.get(executed++), effects);
        }
        backlog = executed < due.size();
        due.subList(0, executed).clear();
    }

    /**
     * Applies committed entries, including those of the current input batch, until the dirty rows reach {@link
     * #SLICE_BYTES}.
     */
    void executeSlice(List<ReplicaEffect> effects) {
        due.addAll(delivered);
        delivered.clear();
        executeDue(effects);
    }

    /** Applies every committed entry, for callers that need a fully up-to-date state. */
    void executeAll(List<ReplicaEffect> effects) {
        execute(due, effects);
        execute(delivered, effects);
        backlog = false;
    }

    /** Reports the applied zxid, and queues this batch's committed entries for the next batch. */
    void endOfBatch(List<ReplicaEffect> effects) {
        Zxid applied = context.state.applied();
        if (!applied.equals(reportedZxid)) {
            reportedZxid = applied;
            effects.add(new ReplicaEffect.AppliedUpTo(applied));
        }
        checkpointer.endOfBatch(effects);
        if (due.isEmpty()) {
            List<ReplicatedEntry> executed = due;
            due = delivered;
            delivered = executed;
        } else {
            due.addAll(delivered);
            delivered.clear();
        }
    }

    private void lookAhead(int from) {
        int to = Math.min(due.size(), from + LOOKAHEAD_ENTRIES);
        List<byte[]> payloads = new ArrayList<>(to - from);
        for (int i = from; i < to; i++) {
            payloads.add(due.get(i).payload());
        }
        context.state.lookAhead(payloads);
    }

    private void execute(List<ReplicatedEntry> entries, List<ReplicaEffect> effects) {
        for (ReplicatedEntry entry : entries) {
            execute(entry, effects);
        }
        entries.clear();
    }

    private void execute(ReplicatedEntry entry, List<ReplicaEffect> effects) {
        Invariant.check(
                entry.zxid().isAfter(context.state.applied()),
                "cannot apply transaction %s: the state is already at zxid %s",
                entry.zxid(),
                context.state.applied());
        context.readOnly.closeAll();
        Applied applied = context.state.apply(entry.zxid(), entry.checksummed());
        checkpointer.executed(entry);
        values.applied(applied.changes());
        digests.executed(entry.zxid());
        if (applied.defect() != null) {
            effects.add(new ReplicaEffect.Defect(entry.zxid(), applied.defect()));
        }
        reads.pins().applied(applied.changes());
        watches.enforcesAcls(context.state.enforcesAcls());
        watches.applied(entry.zxid(), applied.changes());
        fifo.applied(applied.changes());
        recipes.executed(applied);
        sessions.executed(applied);
        writes.executed(applied);
        context.quotas.executed(applied);
        raiser.executed(entry.zxid(), applied);
        if (applied.ended() != null) {
            reads.executed(applied.ended());
        }
        Transaction transaction = applied.transaction();
        WriteStamp stamp = transaction == null ? null : transaction.body().stamp();
        if (transaction != null && stamp != null) {
            sequencer.executed(entry.zxid(), stamp, transaction.body().generation(), context.state);
            reads.executed(stamp.session());
        }
        fifo.executed(applied);
    }
}
