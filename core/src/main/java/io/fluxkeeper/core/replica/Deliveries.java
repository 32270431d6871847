package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.watch.Watches;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes what the broadcast delivers, in order, and tells all whom it concerns. What a drain delivers is executed by
 * the next one: its messages and its records leave first, so that the other peers and the disk are at work while this
 * peer executes.
 */
final class Deliveries {

    /**
     * A small transaction can change far more rows than its size suggests, so execution pauses when this many bytes wait to be
     * passed to the store.
     */
    private static final long SLICE_BYTES = MemoryBudgets.ofThisJvm().dirtyRows();

    private final ReplicaContext context;
    private final LeaderDesk leaderDesk;
    private final WriteDesk writes;
    private final ReadDesk reads;
    private final SessionDesk sessions;
    private final Watches watches;
    private final LineDesk lines;
    private final DigestDesk digests;
    private final ValueDesk values;
    private final Folds folds;

    /** Of this drain. */
    private List<Entry> delivered = new ArrayList<>();

    /** Of the drain before. */
    private List<Entry> due = new ArrayList<>();

    /** Whether the last slice left entries unexecuted. */
    private boolean backlog;

    private boolean storeBehind;

    /** The last transaction of which the host has been told that it is applied. */
    private Zxid told;

    Deliveries(
            ReplicaContext context,
            LeaderDesk leaderDesk,
            WriteDesk writes,
            ReadDesk reads,
            SessionDesk sessions,
            Watches watches,
            LineDesk lines,
            DigestDesk digests,
            ValueDesk values,
            Folds folds) {
        this.context = context;
        this.leaderDesk = leaderDesk;
        this.writes = writes;
        this.reads = reads;
        this.sessions = sessions;
        this.watches = watches;
        this.lines = lines;
        this.digests = digests;
        this.values = values;
        this.told = context.state.applied();
        this.folds = folds;
    }

    void add(Entry entry) {
        delivered.add(entry);
    }

    /** Whether there is something for the next drain to execute. */
    boolean areDue() {
        return !due.isEmpty() && !waitsForStore();
    }

    void storeBehind(boolean behind) {
        storeBehind = behind;
    }

    private boolean waitsForStore() {
        return backlog && storeBehind;
    }

    /** Executes one slice of the entries that earlier drains delivered. */
    void executeDue(List<ReplicaEffect> effects) {
        if (waitsForStore()) {
            return;
        }
        int executed = 0;
        while (executed < due.size() && (executed == 0 || context.state.untoldBytes() < SLICE_BYTES)) {
            execute(due.get(executed++), effects);
        }
        backlog = executed < due.size();
        due.subList(0, executed).clear();
    }

    /** The same, including the entries that this drain delivered. */
    void executeSlice(List<ReplicaEffect> effects) {
        due.addAll(delivered);
        delivered.clear();
        executeDue(effects);
    }

    /** All that was delivered so far, for what must find it executed. */
    void executeAll(List<ReplicaEffect> effects) {
        execute(due, effects);
        execute(delivered, effects);
        backlog = false;
    }

    /** Says what was executed, and leaves what was delivered to the next drain. */
    void endOfDrain(List<ReplicaEffect> effects) {
        Zxid applied = context.state.applied();
        if (!applied.equals(told)) {
            told = applied;
            effects.add(new ReplicaEffect.AppliedUpTo(applied));
        }
        folds.endOfDrain(effects);
        if (due.isEmpty()) {
            List<Entry> executed = due;
            due = delivered;
            delivered = executed;
        } else {
            due.addAll(delivered);
            delivered.clear();
        }
    }

    private void execute(List<Entry> entries, List<ReplicaEffect> effects) {
        for (Entry entry : entries) {
            execute(entry, effects);
        }
        entries.clear();
    }

    private void execute(Entry entry, List<ReplicaEffect> effects) {
        Invariant.check(
                entry.zxid().isAfter(context.state.applied()),
                "%s is executed after %s was applied",
                entry.zxid(),
                context.state.applied());
        Applied applied = context.state.apply(entry.zxid(), entry.payload());
        folds.executed(entry);
        values.applied(applied.changes());
        digests.executed(entry.zxid());
        if (applied.defect() != null) {
            effects.add(new ReplicaEffect.Defect(entry.zxid(), applied.defect()));
        }
        reads.pins().applied(applied.changes());
        watches.enforcesAcls(context.state.enforcesAcls());
        watches.applied(entry.zxid(), applied.changes());
        lines.applied(applied.changes());
        sessions.executed(applied);
        writes.executed(applied);
        context.quotas.executed(applied);
        if (applied.ended() != null) {
            reads.executed(applied.ended());
        }
        Transaction transaction = applied.transaction();
        WriteStamp stamp = transaction == null ? null : transaction.body().stamp();
        if (transaction != null && stamp != null) {
            leaderDesk.executed(entry.zxid(), stamp, transaction.body().generation(), context.state);
            reads.executed(stamp.session());
        }
        lines.executed(applied);
    }
}
