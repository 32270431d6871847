package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The index of the undo log's blocks, and the changes to their rows that the store has yet to get. */
final class SealedBlocks {
    /** The limit on blocks and their directories together, which bounds the heap of this index. */
    static final int ENTRIES_MAX = 16_384;

    private final UndoLog.Hash hashes;
    private final TreeMap<String, UndoBlock> byKey = new TreeMap<>();
    private BlockOrder order;
    private long weight;

    /** The keys of the blocks for which this peer's store has a placeholder. */
    final Set<String> lost = new TreeSet<>();

    private final Map<String, StateChange> unflushed = new LinkedHashMap<>();
    private long unflushedBytes;
    private long hash;

    SealedBlocks(UndoLog.Hash hashes, BlockOrder order) {
        this.hashes = hashes;
        this.order = order;
    }

    /** Moves the blocks to another index. */
    void orderBy(BlockOrder next) {
        byKey.values().forEach(order::remove);
        byKey.values().forEach(next::add);
        order = next;
    }

    /** Adds a block that the transaction has sealed. */
    void add(long zxid, byte[] row) {
        UndoBlock newest = byKey.isEmpty() ? null : byKey.lastEntry().getValue();
        // A dropped block's key may be used again: the store has not seen it, because the transaction is still running.
        String key = UndoBlock.keyOf(zxid, newest == null || newest.sealedBy() < zxid ? 0 : newest.number() + 1);
        UndoBlock block = restore(key, row);
        block.bytes = row;

        unflushed.put(key, rowOf(block, row));
        unflushedBytes += row.length;
    }

    static StateChange rowOf(UndoBlock block, byte[] row) {
        return new StateChange(StateTable.UNDO, block.key(), out -> out.writeRaw(row, 0, row.length), row.length, true);
    }

    UndoBlock restore(String key, byte[] row) {
        UndoBlock block = new UndoBlock(key, row, hashes);
        byKey.put(key, block);
        if (BlockPlaceholder.matches(row)) {
            lost.add(key);
        }
        order.add(block);
        weight += block.weight;
        hash += block.hash;
        return block;
    }

    void remove(UndoBlock block) {
        String key = block.key();
        byKey.remove(key);
        lost.remove(key);
        order.remove(block);
        weight -= block.weight;

        hash -= block.hash;
        StateChange added = unflushed.remove(key);
        if (added == null) {
            unflushed.put(key, new StateChange(StateTable.UNDO, key, null, 0, false));
        } else {
            unflushedBytes -= added.bytes();
        }
    }

    /** Removes the matching blocks, and returns them. */
    List<UndoBlock> removeIf(Predicate<UndoBlock> unwanted) {
        List<UndoBlock> removed = byKey.values().stream().filter(unwanted).toList();
        removed.forEach(this::remove);
        return removed;
    }

    /** The keys of the oldest blocks that together have this weight, but at most this many. Both numbers must be positive. */
    List<String> oldest(long weightMin, int countMax) {
        PriorityQueue<UndoBlock> newestFirst = new PriorityQueue<>(Collections.reverseOrder(UndoBlock::compareAge));
        long chosenWeight = 0;
        for (UndoBlock block : byKey.values()) {
            boolean enough = chosenWeight >= weightMin || newestFirst.size() == countMax;
            if (enough && UndoBlock.compareAge(block, newestFirst.element()) > 0) {
                continue;
            }
            newestFirst.add(block);
            chosenWeight += block.weight;
            while (newestFirst.size() > countMax || chosenWeight - newestFirst.element().weight >= weightMin) {
                chosenWeight -= newestFirst.remove().weight;
            }
        }
        return newestFirst.stream()
                .sorted(UndoBlock::compareAge)
                .map(UndoBlock::key)
                .toList();
    }

    /** Visits all blocks, so it is too slow for every transaction. */
    void audit() {
        long sum = byKey.values().stream().mapToLong(block -> block.weight).sum();
        Invariant.check(
                sum == weight && sum == order.weight(),
                "the undo blocks weigh %d bytes, but their index has %d and their order %d",
                sum,
                weight,
                order.weight());
    }

    int count() {
        return byKey.size();
    }

    @Nullable UndoBlock get(String key) {
        return byKey.get(key);
    }

    /** Returns a view of the blocks whose keys follow this one, in key order. */
    Collection<UndoBlock> after(String key) {
        return byKey.tailMap(key, false).values();
    }

    /** The key of the newest block; empty if there is none. */
    String lastKey() {
        return byKey.isEmpty() ? "" : byKey.lastKey();
    }

    long weight() {
        return weight;
    }

    long hash() {
        return hash;
    }

    long unflushedBytes() {
        return unflushedBytes;
    }

    void flush(Consumer<StateChange> rows) {
        unflushed.values().forEach(rows);
        unflushed.clear();
        unflushedBytes = 0;
    }

    /** Like {@link #flush}, but keeps the removals back. */
    void flushAdded(Consumer<StateChange> rows) {
        unflushed.values().stream().filter(StateChange::added).forEach(rows);
        unflushed.values().removeIf(StateChange::added);
        unflushedBytes = 0;
    }

    /** Frees the rows up to this zxid, which the store has committed. Only the newest blocks have theirs in memory. */
    void committed(long zxid) {
        for (UndoBlock block : byKey.headMap(UndoBlock.keyOf(zxid + 1, 0), false)
                .descendingMap()
                .values()) {
            if (block.bytes == null) {
                return;
            }
            block.bytes = null;
        }
    }
}
