package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The undecided tail of a Multi-Paxos acceptor's log: for each slot, the last value accepted. There may be gaps. Slots
 * are numbered with consecutive zxids.
 */
public final class AcceptedTail {
    private final TreeMap<Zxid, DurableRecord.Accepted> bySlot = new TreeMap<>();
    private long bytes;

    /**
     * The slot after {@code slot}. When the zxid counter runs out (after 34 years at 1,000 slots a second), numbering
     * continues in the next epoch.
     */
    public static Zxid next(Zxid slot) {
        return slot.counter() == Zxid.COUNTER_MAX ? Zxid.of(slot.epoch() + 1, 1) : slot.next();
    }

    /** The slot before {@code slot}; 0:0 for the first slot. */
    public static Zxid previous(Zxid slot) {
        return slot.counter() == 1 && slot.epoch() > 0
                ? Zxid.of(slot.epoch() - 1, Zxid.COUNTER_MAX)
                : Zxid.of(slot.epoch(), slot.counter() - 1);
    }

    /** Replaces any value accepted earlier for the same slot. */
    public void put(DurableRecord.Accepted accepted) {
        DurableRecord.Accepted before = bySlot.put(accepted.slot(), accepted);
        bytes += accepted.size() - (before == null ? 0 : before.size());
    }

    /** Returns null if no value was accepted for the slot. */
    public DurableRecord.@Nullable Accepted at(Zxid slot) {
        return bySlot.get(slot);
    }

    /** The accepted values from slot {@code from} on, in slot order. */
    public List<DurableRecord.Accepted> from(Zxid from) {
        return List.copyOf(bySlot.tailMap(from, true).values());
    }

    /** The accepted values up to and including slot {@code last}, in slot order. */
    public List<DurableRecord.Accepted> upTo(Zxid last) {
        return List.copyOf(bySlot.headMap(last, true).values());
    }

    public List<DurableRecord.Accepted> all() {
        return List.copyOf(bySlot.values());
    }

    /** The highest slot with an accepted value, or {@code none} if the tail is empty. */
    public Zxid lastOr(Zxid none) {
        return bySlot.isEmpty() ? none : bySlot.lastKey();
    }

    public boolean isEmpty() {
        return bySlot.isEmpty();
    }

    public int count() {
        return bySlot.size();
    }

    /** The approximate total size of all values. */
    public long bytes() {
        return bytes;
    }

    /**
     * Converts the accepted values after slot {@code before}, up to and including slot {@code last}, into hash-chained
     * log entries. Returns null if any of these slots has no value.
     */
    public @Nullable List<ReplicatedEntry> chained(Zxid before, long chain, Zxid last) {
        List<ReplicatedEntry> entries = new ArrayList<>();
        Zxid previous = before;
        long previousChain = chain;
        while (last.isAfter(previous)) {
            DurableRecord.Accepted accepted = bySlot.get(next(previous));
            if (accepted == null) {
                return null;
            }
            ReplicatedEntry entry = ReplicatedEntry.after(previous, previousChain, accepted.slot(), accepted.payload());
            entries.add(entry);
            previous = entry.zxid();
            previousChain = entry.chain();
        }
        return entries;
    }

    /**
     * The last slot that can be reached from {@code end} without a gap; {@code end} itself if the next slot is empty.
     */
    public Zxid contiguousAfter(Zxid end) {
        Zxid last = end;
        while (bySlot.containsKey(next(last))) {
            last = next(last);
        }
        return last;
    }

    /** Removes the slots up to and including {@code slot}, once they are decided. */
    public void dropUpTo(Zxid slot) {
        while (!bySlot.isEmpty() && !bySlot.firstKey().isAfter(slot)) {
            bytes -= bySlot.pollFirstEntry().getValue().size();
        }
    }

    /** Removes the values that were accepted under a lower ballot. */
    public void dropBelow(long ballot) {
        bySlot.values().removeIf(vote -> vote.ballot() < ballot);
        bytes = bySlot.values().stream().mapToLong(DurableRecord.Accepted::size).sum();
    }

    public void clear() {
        bySlot.clear();
        bytes = 0;
    }
}
