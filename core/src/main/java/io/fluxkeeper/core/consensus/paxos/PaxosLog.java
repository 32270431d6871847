package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.BroadcastLog;
import io.fluxkeeper.core.consensus.log.DeliveryCursor;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.InMemoryLog;
import io.fluxkeeper.core.consensus.log.LogRetention;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Multi-Paxos peer's durable state: its promise, the values accepted for undecided slots, and the log of decided
 * slots. The only Multi-Paxos class that emits Persist and Deliver.
 *
 * <p>Slots are numbered with consecutive zxids. Decided slots are chained into an {@link InMemoryLog}, which is the
 * same on all peers. A <em>run</em> is the gap-free sequence of slots accepted under the current leader's ballot.
 */
final class PaxosLog implements BroadcastLog {
    private final PaxosLimits limits;
    private final InMemoryLog history;
    private final AcceptedTail tail = new AcceptedTail();
    /** Entries that are decided but not yet delivered, oldest first. */
    private final ArrayDeque<ReplicatedEntry> undelivered = new ArrayDeque<>();

    private final PaxosDurability durability = new PaxosDurability();
    private final LogRetention retention;
    private final DeliveryCursor delivery;

    /** The highest ballot promised, which is persisted. Values with a lower ballot are rejected. */
    private Ballot promised;
    /**
     * The last decided slot recorded in the journal. It may lag behind {@link #decided}; see {@link #piggybackDecided}.
     */
    private Zxid decidedWritten;

    /** Whether the current batch must record the decisions even if it writes nothing else. */
    private boolean decidedDue;

    /** The ballot under which this peer is currently accepting consecutive slots. */
    private Ballot run = Ballot.NONE;

    private Zxid runEnd;

    private long lastAcceptedBallot;

    private Effects effects;

    PaxosLog(RecoveredLog recovered, PaxosLimits limits, Effects effects) {
        this.limits = limits;
        this.effects = effects;
        history = new InMemoryLog(recovered.base(), recovered.baseChain(), recovered.entries());
        recovered.accepted().forEach(tail::put);
        lastAcceptedBallot = recovered.accepted().stream()
                .mapToLong(DurableRecord.Accepted::ballot)
                .max()
                .orElse(0);
        promised = new Ballot(recovered.acceptedEpoch());

        for (DurableRecord.Accepted vote : recovered.accepted()) {
            Invariant.check(
                    vote.slot().isAfter(history.last()) && vote.ballot() <= promised.number(),
                    "invalid proposal %s (slot@ballot) in the journal: its slot must be after the last decided"
                            + " slot %s, and its ballot must not exceed the promised ballot %s",
                    vote,
                    history.last(),
                    promised);
        }

        retention = new LogRetention(
                history,
                recovered.base(),
                limits.historyEntriesKept(),
                limits.historyBytesKept(),
                limits.historyBytesPinnedMax());
        delivery = new DeliveryCursor(retention, recovered.applied());
        decidedWritten = history.last();
        runEnd = history.last();
        undelivered.addAll(history.between(delivered(), history.last()));
    }

    @Override
    public void begin(Effects stepEffects, long stepTick) {
        effects = stepEffects;
        durability.begin(stepTick);
    }

    InMemoryLog history() {
        return history;
    }

    /** The last slot of the gap-free decided log. */
    Zxid decided() {
        return history.last();
    }

    /** In Multi-Paxos, committed means decided. */
    @Override
    public Zxid committed() {
        return decided();
    }

    @Override
    public Zxid lastDurable() {
        return durableRunEnd();
    }

    @Override
    public long promisedNumber() {
        return promised.number();
    }

    @Override
    public long persistMembership(PersistedMembership memory) {
        persist(new DurableRecord.MembershipUpdate(memory));
        return openBatch();
    }

    Ballot promised() {
        return promised;
    }

    Zxid delivered() {
        return delivery.position();
    }

    @Override
    public LogRetention retention() {
        return retention;
    }

    /** The last slot with a value, decided or not. */
    @Override
    public Zxid last() {
        return tail.lastOr(decided());
    }

    /** The last slot before the first gap. Both decided and undecided values count. */
    Zxid contiguousLast() {
        return tail.contiguousAfter(decided());
    }

    /** The accepted but undecided values from {@code slot} on, in slot order. */
    List<DurableRecord.Accepted> votesFrom(Zxid slot) {
        return tail.from(slot);
    }

    /** The acceptor's state for an undecided slot. */
    SlotAcceptor<byte[]> slot(Zxid slot) {
        DurableRecord.Accepted vote = tail.at(slot);
        return new SlotAcceptor<>(
                promised, vote == null ? null : new SlotAcceptor.Vote<>(new Ballot(vote.ballot()), vote.payload()));
    }

    @Override
    public boolean hasCapacity() {
        return history.countAfter(delivered()) + tail.count() < limits.inFlightEntriesMax()
                && history.bytesAfter(delivered()) + tail.bytes() < limits.inFlightBytesMax();
    }

    /** The journal batch that new records go into. */
    long openBatch() {
        return effects.openBatch();
    }

    @Override
    public boolean isDurable(long batch) {
        return durability.isDurable(batch);
    }

    @Override
    public long stalledTicks() {
        return durability.stalledTicks();
    }

    // ---- the acceptor

    /** Promises not to accept values with a lower ballot. */
    void promise(Ballot ballot) {
        Invariant.check(
                ballot.isAbove(promised), "ballot %s must be higher than the promised ballot %s", ballot, promised);
        promised = ballot;
        persist(new DurableRecord.Promised(ballot.number()));
    }

    /** Starts accepting values of this ballot in slot order, beginning after the last decided slot. */
    void beginRun(Ballot ballot) {
        Invariant.check(
                ballot.equals(promised),
                "cannot accept values of ballot %s: the promised ballot is %s",
                ballot,
                promised);
        run = ballot;
        runEnd = decided();
    }

    /**
     * The ballot under which this peer last accepted a value. 0 if the journal held no undecided value at startup and
     * this peer has accepted no value since.
     */
    long lastAcceptedBallot() {
        return lastAcceptedBallot;
    }

    /** The highest slot up to which every slot is either decided or accepted under the current ballot. */
    Zxid runEnd() {
        return runEnd;
    }

    /**
     * The highest slot up to which every slot is decided or accepted under the current ballot, counting only slots that
     * are durable on this peer's disk.
     */
    Zxid durableRunEnd() {
        Zxid first = durability.firstSlotNotDurable();
        return first == null || first.isAfter(runEnd) ? runEnd : AcceptedTail.previous(first);
    }

    /** Records the accepted value for the slot after {@link #runEnd}. */
    void accept(Zxid slot, SlotAcceptor<byte[]> accepted) {
        SlotAcceptor.Vote<byte[]> vote = accepted.vote();
        if (vote == null || !vote.ballot().equals(run) || !run.equals(promised)) {
            throw new Invariant.Broken("cannot accept " + vote + " for slot " + slot + ": the leader's ballot is " + run
                    + " and the promised ballot is " + promised);
        }
        Invariant.check(
                slot.equals(AcceptedTail.next(runEnd)),
                "slot %s does not follow the last accepted slot %s",
                slot,
                runEnd);
        put(new DurableRecord.Accepted(vote.ballot().number(), slot, vote.value()));
        runEnd = slot;
        lastAcceptedBallot = run.number();
    }

    private void put(DurableRecord.Accepted vote) {
        tail.put(vote);
        persist(vote);
        durability.written(vote.slot(), openBatch());
    }

    /** Forgets the votes that a {@link BallotSync} has made void. */
    void dropVotesBelow(Ballot synced) {
        tail.dropBelow(synced.number());
    }

    // ---- the learner

    /**
     * Marks the slots up to {@code last} as decided. This peer must have accepted its value for each of these slots
     * under {@code ballot}, because a value accepted under an older ballot may differ from the chosen one.
     */
    void decide(Zxid last, Ballot ballot) {
        if (!last.isAfter(decided())) {
            return;
        }
        for (DurableRecord.Accepted vote : tail.upTo(last)) {
            Invariant.check(
                    vote.ballot() == ballot.number(),
                    "slot %s was decided in ballot %s, but this peer accepted a proposal of another ballot: %s",
                    vote.slot(),
                    ballot,
                    vote);
        }
        if (!ballot.equals(promised())) {
            throw new Invariant.Broken(
                    "cannot decide slot " + last + " in ballot " + ballot + ": the promised ballot is " + promised());
        }
        List<ReplicatedEntry> entries = Invariant.present(
                tail.chained(decided(), history.lastChain(), last),
                "slots up to %s are decided, but this peer has no accepted value for some of them",
                last);
        entries.forEach(history::append);
        undelivered.addAll(entries);
        tail.dropUpTo(last);
        deliver();
    }

    /** Appends decided entries from another peer, overriding any values accepted here for those slots. */
    void learn(List<ReplicatedEntry> entries) {
        writeDecided();
        for (ReplicatedEntry entry : entries) {
            history.append(entry);
            persist(new DurableRecord.Append(entry));
            durability.written(entry.zxid(), openBatch());
            undelivered.add(entry);
        }
        decidedWritten = decided();
        tail.dropUpTo(decided());
        runEnd = Zxid.max(runEnd, decided());
        deliver();
    }

    /** Whether a downloaded snapshot is waiting for its journal record to become durable. */
    boolean isInstalling() {
        return durability.isInstalling();
    }

    /** Replaces the decided log with a snapshot, in one journal batch. Values accepted for later slots are kept. */
    void install(Input.SnapshotFetched state) {
        Invariant.check(
                state.zxid().isAfter(decided()),
                "a snapshot at %s must be newer than the last decided slot %s",
                state.zxid(),
                decided());
        long batch = openBatch();
        history.restartAt(state.zxid(), state.chain());
        tail.dropUpTo(state.zxid());
        undelivered.clear();
        durability.forgetSlots();
        persist(new DurableRecord.SnapshotInstalled(state.file(), state.zxid(), state.chain(), state.digest()));
        // A SnapshotInstalled record invalidates all earlier journal records. Write the accepted values for later slots
        // again, because an acceptor must never forget a value that it has accepted.
        tail.all().forEach(this::put);
        durability.installs(batch, state);
        decidedWritten = decided();
        run = Ballot.NONE;
        runEnd = decided();
        Invariant.check(
                openBatch() == batch,
                "a snapshot installation must be atomic, but was split over journal batches %d and %d",
                batch,
                openBatch());
    }

    /** The decided or accepted values after {@code position}, up to {@link #runEnd}; null if they have been trimmed, or if an unsafe recovery has skipped slots in between. */
    @SuppressWarnings("MixedMutabilityReturnType")
    @Nullable List<Value> valuesAfter(Zxid position, long bytesMax) {
        if (decided().isAfter(position)) {
            if (history.chainAt(position).isEmpty() || skipsSlotsAfter(position)) {
                return null;
            }
            return history.after(position, bytesMax).stream()
                    .map(entry -> new Value(entry.zxid(), entry.payload(), entry.size()))
                    .toList();
        }
        List<Value> values = new ArrayList<>();
        long bytes = 0;
        for (Zxid slot = AcceptedTail.next(position); !slot.isAfter(runEnd); slot = AcceptedTail.next(slot)) {
            DurableRecord.Accepted vote = Invariant.present(
                    tail.at(slot), "slot %s has no value, although all slots up to %s were accepted", slot, runEnd);
            bytes += vote.size();
            if (bytes > bytesMax && !values.isEmpty()) {
                break;
            }
            values.add(new Value(slot, vote.payload(), vote.size()));
        }
        return values;
    }

    /** Consecutive slots enter a new epoch only from the last slot of the one before. */
    private boolean skipsSlotsAfter(Zxid position) {
        long epochs = decided().epoch() - position.epoch();
        return epochs > 1
                || epochs == 1
                        && history.chainAt(Zxid.of(position.epoch(), Zxid.COUNTER_MAX))
                                .isEmpty();
    }

    /**
     * A slot's value, as sent to a follower.
     *
     * @param size the approximate size on the wire, in bytes
     */
    record Value(Zxid slot, byte[] payload, int size) {}

    /**
     * Records the last decided slot in the open journal batch, but only if that batch already contains other records,
     * so that it costs no extra fsync. After a restart, this peer can apply entries up to the recorded slot without
     * waiting for a leader.
     */
    void piggybackDecided() {
        if (decidedDue || durability.lastWritten() == openBatch()) {
            decidedDue = false;
            writeDecided();
        }
    }

    @Override
    public void prepareTrim() {
        decidedDue = true;
    }

    /** Returns the journal batch with which all votes and decisions so far become durable. */
    long flush() {
        writeDecided();
        return durability.lastWritten();
    }

    private void writeDecided() {
        if (decided().isAfter(decidedWritten)) {
            decidedWritten = decided();
            persist(new DurableRecord.Decided(decided(), history.lastChain()));
        }
    }

    void mark(DurableRecord.MembershipMark mark) {
        persist(mark);
    }

    private void persist(DurableRecord record) {
        long batch = openBatch();
        Invariant.check(!isDurable(batch), "journal batch %d was reported durable before it was complete", batch);
        effects.emit(new Effect.Persist(record));
        durability.written(batch);
    }

    @Override
    public void persisted(long batch) {
        durability.persisted(batch);
        for (Input.SnapshotFetched state = durability.nextInstall(); state != null; state = durability.nextInstall()) {
            delivery.install(state, effects);
        }
        deliver();
    }

    @Override
    public boolean hasMoreToDeliver() {
        return !durability.isInstalling()
                && !undelivered.isEmpty()
                && durability.isSlotDurable(undelivered.getFirst().zxid());
    }

    /**
     * Delivers pending entries until the delivery budget of this input batch is used up, then resets the budget for the
     * next input batch.
     */
    @Override
    public void endOfBatch() {
        deliver();
        delivery.endOfBatch();
    }

    @Override
    public void deliver() {
        while (delivery.hasBudget() && hasMoreToDeliver()) {
            ReplicatedEntry entry = undelivered.removeFirst();
            delivery.deliver(entry, effects);
        }
    }

    @Override
    public void checkpointed(Zxid zxid) {
        retention.checkpointed(zxid, delivered());
    }
}
