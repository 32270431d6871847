package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/** A peer's disk: batches of records that become durable one at a time, and state files. */
public final class BroadcastDisk {
    /** A state: the applied entries in order, and the chain hash of the last one. */
    public record State(Zxid zxid, long chain, List<ReplicatedEntry> applied) {
        public static final State EMPTY = new State(Zxid.ZERO, 0, List.of());

        public State {
            applied = List.copyOf(applied);
        }

        public long digest() {
            return applied.hashCode() * 31L + chain;
        }
    }

    public record Batch(long number, Zxid committed, List<DurableRecord> records) {}

    private final ArrayDeque<Batch> pending = new ArrayDeque<>();
    private List<DurableRecord> open = new ArrayList<>();
    private long openNumber = 1;

    // ---- durable contents
    private final TreeMap<String, State> files = new TreeMap<>();
    private State state = State.EMPTY;
    private Membership membership = Membership.NONE;
    private long ensembleId;
    private DurableRecord.Epochs epochs = new DurableRecord.Epochs(0, 0);
    private InMemoryLog history = new InMemoryLog(Zxid.ZERO, 0, List.of());
    private final AcceptedTail accepted = new AcceptedTail();
    private PersistedMembership memory = PersistedMembership.NONE;
    /** Whether the next start uses --accept-loss. */
    public boolean acceptsLoss;

    private boolean counts;
    private Zxid committed = Zxid.ZERO;

    public long openBatch() {
        return openNumber;
    }

    public void add(DurableRecord record) {
        open.add(record);
    }

    /** The number of the batch that contains the last emitted record. */
    public long lastEmitted() {
        return open.isEmpty() ? openNumber - 1 : openNumber;
    }

    /** Closes the open batch, unless it is empty. */
    public void close(Zxid committedNow) {
        if (!open.isEmpty()) {
            pending.add(new Batch(openNumber++, committedNow, open));
            open = new ArrayList<>();
        }
    }

    public boolean isIdle() {
        return pending.isEmpty() && open.isEmpty();
    }

    /** The records of the oldest pending batch; empty if there is none. */
    public List<DurableRecord> next() {
        return pending.isEmpty() ? List.of() : List.copyOf(pending.getFirst().records());
    }

    /** Makes the oldest pending batch durable and returns its number; 0 if there is none. */
    public long persistOne() {
        Batch batch = pending.poll();
        if (batch == null) {
            return 0;
        }
        batch.records().forEach(this::apply);
        decide(batch.committed());
        committed = Zxid.max(committed, Zxid.min(batch.committed(), history.last()));
        return batch.number();
    }

    private void apply(DurableRecord record) {
        if (record instanceof DurableRecord.Epochs changed) {
            epochs = changed;
        } else if (record instanceof DurableRecord.Append append) {
            decide(append.entry().previous());
            history.append(append.entry());
            accepted.dropUpTo(append.entry().zxid());
        } else if (record instanceof DurableRecord.TruncateAfter truncate) {
            history.truncateAfter(truncate.last());
        } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
            state = files.get(installed.file());
            history = new InMemoryLog(installed.zxid(), installed.chain(), List.of());
            committed = Zxid.max(committed, installed.zxid());
            accepted.clear();
        } else if (record instanceof DurableRecord.Promised promised) {
            epochs = new DurableRecord.Epochs(promised.ballot(), 0);
        } else if (record instanceof DurableRecord.Accepted vote) {
            accepted.put(vote);
        } else if (record instanceof DurableRecord.Decided decided) {
            decide(decided.last());
            if (!history.base().isAfter(decided.last()) && !history.contains(decided.last(), decided.chain())) {
                throw new AssertionError("decided up to " + decided.last() + ", but the votes on disk are others");
            }
        } else if (record instanceof DurableRecord.MembershipMark mark) {
            membership = mark.membership();
            ensembleId = mark.ensembleId();
        } else if (record instanceof DurableRecord.MembershipUpdate remembered) {
            memory = remembered.memory();
        }
    }

    /** Moves the accepted values up to that zxid into the decided log, as far as they are present. */
    private void decide(Zxid last) {
        Zxid end = Zxid.min(last, accepted.contiguousAfter(history.last()));
        List<ReplicatedEntry> entries = accepted.chained(history.last(), history.lastChain(), end);
        if (entries != null) {
            entries.forEach(history::append);
            accepted.dropUpTo(history.last());
        }
    }

    /** Whether that entry is durable here, whether or not it is decided. */
    public boolean holds(ReplicatedEntry entry) {
        DurableRecord.Accepted vote = accepted.at(entry.zxid());
        return vote == null
                ? history.contains(entry.zxid(), entry.chain())
                : Arrays.equals(vote.payload(), entry.payload());
    }

    /** Writes a checkpoint and trims the journal up to it. */
    public void commitState(State stored) {
        decide(stored.zxid());
        if (history.contains(stored.zxid(), stored.chain())) {
            List<ReplicatedEntry> rest = history.between(stored.zxid(), history.last());
            state = stored;
            history = new InMemoryLog(stored.zxid(), stored.chain(), rest);
        }
    }

    public void writeFile(String name, State content) {
        files.put(name, content);
    }

    public State file(String name) {
        return files.get(name);
    }

    public boolean hasFile(String name) {
        return files.containsKey(name);
    }

    public void deleteFile(String name) {
        files.remove(name);
    }

    public State state() {
        return state;
    }

    public DurableRecord.Epochs epochs() {
        return epochs;
    }

    public InMemoryLog history() {
        return history;
    }

    public AcceptedTail accepted() {
        return accepted;
    }

    public Membership membership() {
        return membership;
    }

    /** Records the start of a peer that is configured with these peers. */
    void begin(Collection<PeerId> configured, int startBits) {
        PersistedMembership known = membership == Membership.FOUNDED ? memory.withInitialConfig(configured) : memory;
        counts = acceptsLoss && !known.lossAccepted();
        memory = known.with(known.boots().next(startBits)).withLossAccepted(known.lossAccepted() && acceptsLoss);
    }

    /** Removes the configuration, as in data written by the first releases. */
    public void forgetMembers() {
        memory = PersistedMembership.NONE;
    }

    /** As if a release before 0.6.0 had written the disk. */
    public void forgetSyncedBallot() {
        memory = memory.withSyncedBallot(0);
    }

    void rememberReachedAt(String address) {
        memory = memory.withReachedAt(List.of(address.hashCode()));
    }

    /** As if a crash had kept the membership file of that later state, but not the journal's records of the same batch. */
    void keepMembershipFileOf(BroadcastDisk later) {
        memory = later.memory;
    }

    public PersistedMembership memory() {
        return memory;
    }

    /** Copies the durable contents. */
    BroadcastDisk copy() {
        BroadcastDisk copy = new BroadcastDisk();
        copy.openNumber = openNumber;
        copy.files.putAll(files);
        copy.state = state;
        copy.membership = membership;
        copy.ensembleId = ensembleId;
        copy.epochs = epochs;
        copy.history = new InMemoryLog(
                history.base(),
                history.chainAt(history.base()).getAsLong(),
                history.between(history.base(), history.last()));
        accepted.all().forEach(copy.accepted::put);
        copy.memory = memory;
        copy.committed = committed;
        return copy;
    }

    /** Discards everything that is not durable. */
    public void crash() {
        pending.clear();
        open.clear();
    }

    public RecoveredLog recover() {
        return new RecoveredLog(
                membership,
                ensembleId,
                epochs.accepted(),
                epochs.current(),
                history.base(),
                history.chainAt(history.base()).getAsLong(),
                history.between(history.base(), history.last()),
                state.zxid(),
                Zxid.max(committed, state.zxid()),
                accepted.all(),
                memory,
                counts,
                "");
    }

    /** Replaces the membership mark with an older one, or with the one that recovery sets when it finds damage. */
    public void forget(Membership mark) {
        membership = mark;
    }

    /** Initializes an empty disk of a bootstrapped ensemble. */
    public void found(long id) {
        membership = Membership.FOUNDED;
        ensembleId = id;
    }

    /** Fills the disk with a promise, a decided log, and votes for later slots. */
    public void hold(long ballot, List<ReplicatedEntry> decided, List<DurableRecord.Accepted> votes) {
        epochs = new DurableRecord.Epochs(ballot, 0);
        history = new InMemoryLog(Zxid.ZERO, 0, decided);
        votes.forEach(accepted::put);
        committed = history.last();
    }

    /** Fills the disk with these epochs and entries, none of which is applied. */
    public void hold(long acceptedEpoch, long currentEpoch, ReplicatedEntry... entries) {
        epochs = new DurableRecord.Epochs(acceptedEpoch, currentEpoch);
        history = new InMemoryLog(Zxid.ZERO, 0, List.of(entries));
    }
}
