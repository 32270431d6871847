package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.BroadcastLog;
import io.fluxkeeper.core.consensus.log.DeliveryCursor;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.LogRetention;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import java.util.ArrayDeque;

/**
 * A Zab peer's log and epochs as written to the journal, with the durable, committed and delivered positions. The only
 * Zab class that emits Persist and Deliver.
 */
final class ZabLog implements BroadcastLog {
    private final ZabLimits limits;
    private final InMemoryLog history;
    /** The batches that are not durable yet, oldest first. */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    /**
     * Snapshots whose SnapshotInstalled record is not durable yet, oldest first. Delivery pauses until the queue is
     * empty.
     */
    private final ArrayDeque<Install> installs = new ArrayDeque<>();

    private final LogRetention retention;
    private final DeliveryCursor delivery;

    /** The highest epoch that this peer has promised (f.p in the Zab paper). Stored in the journal. */
    private long acceptedEpoch;
    /** The epoch of the last leader that this peer synchronized with (f.a in the Zab paper). Stored in the journal. */
    private long currentEpoch;
    /**
     * The commit position. This peer can safely forget it in a crash, because the leader sends it again. The journal
     * records it only as a hint.
     */
    private Zxid committed;
    /** The last durable entry. A truncation lowers it immediately, before the truncation itself is durable. */
    private Zxid durable;

    private long durableBatch = -1;
    private long tick;
    private Effects effects;

    /**
     * A journal batch that is not durable yet.
     *
     * @param last the last log entry that will be durable after this batch is fsynced
     */
    private record Mark(long batch, Zxid last, long tick) {}

    private record Install(long batch, Input.SnapshotFetched state) {}

    ZabLog(RecoveredLog recovered, ZabLimits limits, Effects effects) {
        this.limits = limits;
        this.effects = effects;
        history = new InMemoryLog(recovered.base(), recovered.baseChain(), recovered.entries());
        acceptedEpoch = recovered.acceptedEpoch();
        currentEpoch = recovered.currentEpoch();
        Invariant.check(
                currentEpoch <= acceptedEpoch && history.last().epoch() <= currentEpoch,
                "inconsistent recovered epochs: expected epoch of last zxid %s <= currentEpoch %d <= acceptedEpoch %d",
                history.last(),
                currentEpoch,
                acceptedEpoch);

        durable = history.last();

        retention = new LogRetention(
                history,
                recovered.base(),
                limits.historyEntriesKept(),
                limits.historyBytesKept(),
                limits.historyBytesPinnedMax());
        delivery = new DeliveryCursor(retention, recovered.applied());
        committed = Zxid.max(delivered(), Zxid.min(recovered.committed(), history.last()));
    }

    @Override
    public void begin(Effects stepEffects, long stepTick) {
        effects = stepEffects;
        tick = stepTick;
    }

    InMemoryLog history() {
        return history;
    }

    @Override
    public Zxid last() {
        return history.last();
    }

    long acceptedEpoch() {
        return acceptedEpoch;
    }

    long currentEpoch() {
        return currentEpoch;
    }

    @Override
    public Zxid committed() {
        return committed;
    }

    @Override
    public Zxid lastDurable() {
        return durable;
    }

    @Override
    public long promisedNumber() {
        return acceptedEpoch;
    }

    @Override
    public long persistMembership(PersistedMembership memory) {
        persist(new DurableRecord.MembershipUpdate(memory));
        return openBatch();
    }

    Zxid durable() {
        return durable;
    }

    Zxid delivered() {
        return delivery.position();
    }

    @Override
    public LogRetention retention() {
        return retention;
    }

    @Override
    public boolean hasCapacity() {
        return history.countAfter(delivered()) < limits.inFlightEntriesMax()
                && history.bytesAfter(delivered()) < limits.inFlightBytesMax();
    }

    /** The journal batch that new records go into. */
    long openBatch() {
        return effects.openBatch();
    }

    @Override
    public boolean isDurable(long batch) {
        return batch <= durableBatch;
    }

    @Override
    public long stalledTicks() {
        return marks.isEmpty() ? 0 : tick - marks.getFirst().tick();
    }

    /** Promises not to follow any leader with a lower epoch. */
    void promise(long epoch) {
        Invariant.check(
                epoch > acceptedEpoch, "epoch %d must be higher than the promised epoch %d", epoch, acceptedEpoch);
        acceptedEpoch = epoch;
        persist(new DurableRecord.Epochs(acceptedEpoch, currentEpoch));
    }

    /**
     * Records the leader's new currentEpoch. The leader's log, which becomes the epoch's initial history, is already in
     * the journal, so the epoch cannot become durable before that history.
     */
    void lead(long epoch) {
        Invariant.check(epoch == acceptedEpoch, "cannot lead epoch %d: the promised epoch is %d", epoch, acceptedEpoch);
        currentEpoch = epoch;
        persist(new DurableRecord.Epochs(acceptedEpoch, currentEpoch));
    }

    ReplicatedEntry propose(Zxid zxid, byte[] payload) {
        ReplicatedEntry entry = history.append(zxid, payload);
        persist(new DurableRecord.Append(entry));
        return entry;
    }

    void append(ReplicatedEntry entry) {
        history.append(entry);
        persist(new DurableRecord.Append(entry));
    }

    /**
     * Writes the staged entries and the new epoch in one atomic journal batch. A crash therefore cannot persist only
     * the entries or only the epoch (ZOOKEEPER-4643), and cannot leave a partial synchronization (ZOOKEEPER-3642,
     * ZOOKEEPER-5094).
     */
    void adopt(StagedSync stage, long epoch) {
        Invariant.check(
                epoch == acceptedEpoch, "cannot follow epoch %d: the promised epoch is %d", epoch, acceptedEpoch);
        replaceHistory(stage, epoch);
    }

    /**
     * Replaces the history and the currentEpoch with another peer's newer ones, as the leader does in the paper's
     * discovery phase. This is safe without a leader: a newer history has every entry of this one that can have been
     * committed, and no acknowledgement is sent.
     */
    void copy(StagedSync stage, long epoch) {
        Invariant.check(
                epoch > currentEpoch || epoch == currentEpoch && stage.end().isAfter(last()),
                "cannot copy a log at epoch %d and zxid %s: it is no newer than this peer's log",
                epoch,
                stage.end());
        acceptedEpoch = Math.max(acceptedEpoch, epoch);
        replaceHistory(stage, epoch);
    }

    private void replaceHistory(StagedSync stage, long epoch) {
        Invariant.check(
                !committed.isAfter(stage.end()),
                "cannot follow epoch %d: the leader's log ends at %s, but this peer has committed up to %s",
                epoch,
                stage.end(),
                committed);
        long batch = openBatch();
        Input.SnapshotFetched state = stage.state();
        if (state != null) {
            installSnapshot(batch, state);
        } else if (last().isAfter(stage.begin())) {
            truncateAfter(stage.begin());
        }
        stage.entries().forEach(this::append);
        currentEpoch = epoch;
        persist(new DurableRecord.Epochs(acceptedEpoch, currentEpoch));
        Invariant.check(
                openBatch() == batch,
                "synchronization with the leader must be atomic, but was split across journal batches %d and %d",
                batch,
                openBatch());
    }

    private void installSnapshot(long batch, Input.SnapshotFetched state) {
        Invariant.check(
                !delivered().isAfter(state.zxid()),
                "cannot install a snapshot at zxid %s: this peer has already applied zxid %s",
                state.zxid(),
                delivered());
        history.restartAt(state.zxid(), state.chain());
        limitDurable(Zxid.ZERO);
        persist(new DurableRecord.SnapshotInstalled(state.file(), state.zxid(), state.chain(), state.digest()));
        installs.add(new Install(batch, state));
        committed = Zxid.max(committed, state.zxid());
    }

    private void truncateAfter(Zxid position) {
        Invariant.check(
                !committed.isAfter(position),
                "truncating the log to %s would remove entries committed up to %s",
                position,
                committed);
        history.truncateAfter(position);
        limitDurable(position);
        persist(new DurableRecord.TruncateAfter(position));
    }

    /**
     * Lowers the last durable zxid to {@code position} after a log truncation. Also lowers the last zxid of each
     * journal batch that is awaiting its fsync. Otherwise that fsync could wrongly mark the replacement entries as
     * durable: they are in a later batch, but can have lower zxids than the truncated entries.
     */
    private void limitDurable(Zxid position) {
        durable = Zxid.min(durable, position);
        int count = marks.size();
        for (int i = 0; i < count; i++) {
            Mark mark = marks.removeFirst();
            marks.addLast(new Mark(mark.batch(), Zxid.min(mark.last(), position), mark.tick()));
        }
    }

    void mark(DurableRecord.MembershipMark mark) {
        persist(mark);
    }

    private void persist(DurableRecord record) {
        long batch = openBatch();
        Invariant.check(batch > durableBatch, "journal batch %d was reported durable before it was complete", batch);
        effects.emit(new Effect.Persist(record));
        long since = tick;
        if (!marks.isEmpty() && marks.getLast().batch() == batch) {
            since = marks.removeLast().tick();
        }
        marks.addLast(new Mark(batch, last(), since));
    }

    @Override
    public void persisted(long batch) {
        while (!marks.isEmpty() && marks.getFirst().batch() <= batch) {
            durable = Zxid.max(durable, marks.removeFirst().last());
        }
        durableBatch = Math.max(durableBatch, batch);
        while (!installs.isEmpty() && installs.getFirst().batch() <= batch) {
            Input.SnapshotFetched state = installs.removeFirst().state();
            delivery.install(state, effects);
        }
        deliver();
    }

    /** Commits all entries up to {@code zxid}, which must be in this log. */
    void commit(Zxid zxid) {
        Invariant.check(!zxid.isAfter(last()), "cannot commit zxid %s: the log ends at %s", zxid, last());
        if (zxid.isAfter(committed) && currentEpoch() != acceptedEpoch()) {
            throw new Invariant.Broken("cannot commit zxid " + zxid + " in epoch " + currentEpoch()
                    + ": this peer has promised epoch " + acceptedEpoch());
        }
        committed = Zxid.max(committed, zxid);
        deliver();
    }

    @Override
    public void deliver() {
        if (!delivery.hasBudget() || !hasMoreToDeliver()) {
            return;
        }
        for (ReplicatedEntry entry :
                history.between(delivered(), Zxid.min(committed, durable), DeliveryCursor.ENTRIES_MAX)) {
            if (!delivery.hasBudget()) {
                return;
            }
            delivery.deliver(entry, effects);
        }
    }

    @Override
    public boolean hasMoreToDeliver() {
        return installs.isEmpty() && Zxid.min(committed, durable).isAfter(delivered());
    }

    /**
     * Delivers pending committed entries, up to the limit for one input batch. Then resets that limit for the next
     * batch.
     */
    @Override
    public void endOfBatch() {
        deliver();
        delivery.endOfBatch();
    }

    @Override
    public void checkpointed(Zxid zxid) {
        retention.checkpointed(zxid, delivered());
    }
}
