package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.watch.Watches;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes what the broadcast delivers, in order, and tells all whom it concerns. What a drain delivers is executed by
 * the next one: its messages and its records leave first, so that the other peers and the disk are at work while this
 * peer executes.
 */
final class Deliveries {
    /** Time between two times that the store is told of what has changed; a tick, if that is longer. */
    static final int FOLD_MILLIS = 500;

    /** With so many changes, or so many bytes of values, it is told before. */
    static final int FOLD_CHANGES_MAX = 8_192;

    static final long FOLD_BYTES_MAX = 4 << 20;

    private final ReplicaContext context;
    private final LeaderDesk leaderDesk;
    private final WriteDesk writes;
    private final ReadDesk reads;
    private final SessionDesk sessions;
    private final Watches watches;
    private final LineDesk lines;
    private final DigestDesk digests;
    private final ValueDesk values;

    /** Of this drain. */
    private List<Entry> delivered = new ArrayList<>();

    /** Of the drain before. */
    private List<Entry> due = new ArrayList<>();

    /** The chain at the last entry executed. */
    private long chain;

    /** The last transaction of which the host has been told that it is applied. */
    private Zxid told;

    /** The last one of which the store has got what it changed. */
    private Zxid folded;

    private long foldDueTick;

    /** Of the entries since then. */
    private long loggedBytes;

    Deliveries(
            ReplicaContext context,
            LeaderDesk leaderDesk,
            WriteDesk writes,
            ReadDesk reads,
            SessionDesk sessions,
            Watches watches,
            LineDesk lines,
            DigestDesk digests,
            ValueDesk values) {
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
        this.folded = told;
    }

    void add(Entry entry) {
        delivered.add(entry);
    }

    /** Whether there is something for the next drain to execute. */
    boolean areDue() {
        return !due.isEmpty();
    }

    /** What the drain before delivered. */
    void executeDue(List<ReplicaEffect> effects) {
        execute(due, effects);
    }

    /** All that was delivered so far, for what must find it executed. */
    void executeAll(List<ReplicaEffect> effects) {
        execute(due, effects);
        execute(delivered, effects);
    }

    /**
     * The state is another from now on: what executing changed in the one before is in it, and in the store. The host is
     * told of its position with the end of the drain.
     */
    void stateReplaced() {
        folded = context.state.applied();
    }

    /** Says what was executed, and leaves what was delivered to the next drain. */
    void endOfDrain(List<ReplicaEffect> effects) {
        Zxid applied = context.state.applied();
        if (!applied.equals(told)) {
            told = applied;
            effects.add(new ReplicaEffect.AppliedUpTo(applied));
        }
        if (isFoldDue()) {
            fold(effects);
        }
        List<Entry> executed = due;
        due = delivered;
        delivered = executed;
    }

    /** Tells the store of all that was executed, if it does not know of it. */
    void fold(List<ReplicaEffect> effects) {
        StateMachine state = context.state;
        if (state.applied().equals(folded)) {
            return;
        }
        folded = state.applied();
        foldDueTick = context.tick + Math.max(1, FOLD_MILLIS / context.config.tickMillis());
        effects.add(new ReplicaEffect.Fold(
                new StateDelta(folded, chain, state.digest(), state.takeChanges(), loggedBytes)));
        loggedBytes = 0;
    }

    /**
     * The store commits every few seconds, and is told a few times in between: what comes and goes meanwhile costs it
     * nothing. A peer that is about to stop keeps nothing back.
     */
    private boolean isFoldDue() {
        return context.tick >= foldDueTick
                || context.shuttingDown
                || loggedBytes >= FOLD_BYTES_MAX
                || context.state.untoldChanges() >= FOLD_CHANGES_MAX
                || context.state.untoldBytes() >= FOLD_BYTES_MAX;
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
        chain = entry.chain();
        loggedBytes += entry.payload().length;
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
