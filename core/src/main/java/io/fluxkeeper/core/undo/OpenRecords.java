package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records that are not in a block yet, in the order in which they were added. When they take too much room, those of the
 * busiest paths are sealed into blocks. The records of quiet paths stay behind, so they do not share the fate of a busy path's block.
 */
final class OpenRecords {
    static final String KEY = "open";

    /** The least weight of a block, with the default settings. It bounds the number of blocks. */
    private static final int BLOCK_WEIGHT_MIN = 4 << 10;

    /** A log with a small limit has lighter blocks, so that it can hold this many. */
    private static final int BLOCKS_PER_LOG = 1_024;

    /** Sealing starts at this many times the least weight of a block, so about as many busy paths can be told apart. */
    private static final int BLOCKS_PER_SEAL = 32;

    /** Sealing also starts when the records and their blobs take this fraction of the log's limit. */
    private static final int WEIGHT_DIVISOR = 16;

    /** The blobs of one tier's block weigh at most about this much, so that a log is dropped in small steps. */
    private static final int TIER_WEIGHT_MAX = 4 << 20;

    /** The last record before a seal overshoots the limit. Without room for it, the whole array would be doubled. */
    private static final int HEADROOM_BYTES = 2 << 10;

    private final UndoLog.Hash hashes;

    /** Only ever appended to, because the store thread may still be reading an earlier prefix. */
    private BinaryWriter out = new BinaryWriter();

    /** One item for each record, in the order of the row. */
    private final List<Item> items = new ArrayList<>();

    /**
     * The same items, sorted by label and then by age. They are sorted as they arrive, because all peers seal at the same
     * transaction, and a sort at that moment would stall the whole ensemble for milliseconds.
     */
    private final List<Item> sorted = new ArrayList<>();

    private long blobBytes;
    private long hash;
    private boolean dirty;

    private static final class Item {
        final String label;
        final int length;
        final int blobBytes;
        final long hash;
        int from;
        boolean removed;

        Item(String label, int from, int length, int blobBytes, long hash) {
            this.label = label;
            this.from = from;
            this.length = length;
            this.blobBytes = blobBytes;
            this.hash = hash;
        }

        long weight() {
            return (long) length + blobBytes;
        }
    }

    OpenRecords(UndoLog.Hash hashes) {
        this.hashes = hashes;
    }

    /** The row's hash is the sum over its records, so that adding one does not rehash the others. */
    static long hashOf(byte[] row, UndoLog.Hash hashes) {
        long sum = 0;
        for (UndoRecords records = new UndoRecords(row, 0, row.length); records.next(); ) {
            sum += hashes.of(KEY, row, records.from(), records.length());
        }
        return sum;
    }

    void add(Moment replaced, String path, Znode znode, Tier tier, boolean deleted, int writer) {
        int from = out.size();
        UndoRecords.write(out, replaced, path, znode, tier, deleted, writer);
        added(path, tier, from, UndoRecords.blobBytesOf(znode));
    }

    private void added(String path, Tier tier, int from, int itsBlobBytes) {
        int length = out.size() - from;
        Item item = new Item(
                Labels.stored(tier, Labels.of(path)),
                from,
                length,
                itsBlobBytes,
                hashes.of(KEY, out.array(), from, length));
        items.add(item);
        sorted.add(positionAfter(item.label), item);
        hash += item.hash;
        blobBytes += itsBlobBytes;
        dirty = true;
    }

    /** The index of the first sorted item whose label is greater than this one. */
    private int positionAfter(String label) {
        int low = 0;
        int high = sorted.size();
        if (high > 0 && sorted.get(high - 1).label.compareTo(label) <= 0) {
            return high; // queues and recursive deletes go in order
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).label.compareTo(label) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void restore(byte[] row) {
        for (UndoRecords records = new UndoRecords(row, 0, row.length); records.next(); ) {
            int from = out.size();
            out.writeRaw(row, records.from(), records.length());
            added(records.path(), records.tier(), from, records.blobBytes());
        }
        dirty = false;
    }

    UndoRecords records() {
        return new UndoRecords(out.array(), 0, out.size());
    }

    long weight() {
        return out.size() + blobBytes;
    }

    long hash() {
        return hash;
    }

    /** Returns the change that makes the store's row equal to the current records. */
    StateChange row() {
        byte[] bytes = out.array();
        int length = out.size();
        return new StateChange(
                StateTable.UNDO, KEY, length == 0 ? null : row -> row.writeRaw(bytes, 0, length), length, false);
    }

    void flush(Consumer<StateChange> rows) {
        if (dirty) {
            rows.accept(row());
            dirty = false;
        }
    }

    /** Removes the matching records, and returns the newest transaction among them; null if none matches. */
    @Nullable Moment removeIf(Predicate<UndoRecords> unwanted) {
        Moment newest = null;
        int index = 0;
        for (UndoRecords records = records(); records.next(); index++) {
            if (unwanted.test(records)) {
                items.get(index).removed = true;
                newest = records.replaced();
            }
        }
        if (newest != null) {
            sorted.removeIf(item -> item.removed);
            compact();
        }
        return newest;
    }

    /** Replaces the row by one without the removed records, which must have left the sorted items. */
    private void compact() {
        byte[] old = out.array();
        out = new BinaryWriter(out.size() + HEADROOM_BYTES);
        items.removeIf(item -> item.removed);
        blobBytes = 0;
        hash = 0;
        for (Item item : items) {
            int from = out.size();
            out.writeRaw(old, item.from, item.length);
            item.from = from;
            blobBytes += item.blobBytes;
            hash += item.hash;
        }
        dirty = true;
    }

    /**
     * While there are too many records for a log of this limit, seals at least half of the heaviest tier into one block.
     *
     * @param blocks receives the row of each new block
     * @return whether any block was sealed
     */
    boolean sealTierIfFull(long logBytesMax, Consumer<byte[]> blocks) {
        int before = items.size();
        long weightMax = Math.min(TIER_WEIGHT_MAX, logBytesMax / BLOCKS_PER_SEAL);
        while (weight() > weightMax || out.size() >= BLOCK_WEIGHT_MIN * BLOCKS_PER_SEAL) {
            Group group = heaviestPart(new Group(0, sorted.size(), weight()), 0);
            long half = group.weight / 2;
            // A longer label lets more readers skip the block.
            while (!isOneLabel(group)) {
                Group part = heaviestPart(group, labelOf(group).length());
                if (part.weight <= half) {
                    break;
                }
                group = part;
            }
            blocks.accept(seal(labelOf(group), group.start, group.end));
            sorted.subList(group.start, group.end).clear();
            compact();
        }
        return items.size() < before;
    }

    /** A range of the sorted items. */
    private record Group(int start, int end, long weight) {}

    private String labelOf(Group group) {
        String first = sorted.get(group.start).label;
        return first.substring(0, Labels.commonLength(first, sorted.get(group.end - 1).label));
    }

    private boolean isOneLabel(Group group) {
        return sorted.get(group.end - 1).label.startsWith(sorted.get(group.start).label);
    }

    /** Splits a group by its labels' character at this index. */
    private Group heaviestPart(Group group, int index) {
        Group heaviest = new Group(0, 0, 0);
        for (int from = group.start, to = from; from < group.end; from = to) {
            char next = sorted.get(from).label.charAt(index);
            long weight = 0;
            for (; to < group.end && sorted.get(to).label.charAt(index) == next; to++) {
                weight += sorted.get(to).weight();
            }
            heaviest = weight > heaviest.weight ? new Group(from, to, weight) : heaviest;
        }
        return heaviest;
    }

    /**
     * The rule of semantics version 7: if there are too many records for a log of this limit, moves at least half of them into blocks.
     *
     * @param blocks receives the row of each new block
     */
    void sealIfFull(long logBytesMax, Consumer<byte[]> blocks) {
        long blockWeightMin = Math.max(1, Math.min(BLOCK_WEIGHT_MIN, logBytesMax / BLOCKS_PER_LOG));
        long lengthMax = blockWeightMin * BLOCKS_PER_SEAL;
        long weightMax = logBytesMax / WEIGHT_DIVISOR;
        if (out.size() < lengthMax && weight() < weightMax) {
            return;
        }
        do {
            sealHeaviest(0, sorted.size(), blockWeightMin, blocks);
            sorted.removeIf(item -> item.removed);
        } while (exceeds(sorted, lengthMax / 2, weightMax / 2));
        compact();
    }

    private static boolean exceeds(List<Item> items, long lengthMax, long weightMax) {
        long length = 0;
        long weight = 0;
        for (Item item : items) {
            length += item.length;
            weight += item.weight();
        }
        return length > lengthMax || weight > weightMax;
    }

    /** Seals each group in this range of the sorted items that has a common prefix, is heavy enough, and contains no smaller such group. */
    private void sealHeaviest(int start, int end, long weightMin, Consumer<byte[]> blocks) {
        String first = sorted.get(start).label;
        int common = Labels.commonLength(first, sorted.get(end - 1).label);
        boolean hasHeavyPart = false;
        for (int from = start, to = start; common < first.length() && from < end; from = to) {
            char next = sorted.get(from).label.charAt(common);
            long weight = 0;
            for (; to < end && sorted.get(to).label.charAt(common) == next; to++) {
                weight += sorted.get(to).weight();
            }
            if (weight >= weightMin) {
                sealHeaviest(from, to, weightMin, blocks);
                hasHeavyPart = true;
            }
        }
        if (!hasHeavyPart) {
            blocks.accept(seal(first.substring(0, common), start, end));
        }
    }

    /** Marks a range of the sorted items as removed, and returns the row of their block. */
    private byte[] seal(String label, int start, int end) {
        int length = 0;
        for (int i = start; i < end; i++) {
            length += sorted.get(i).length;
        }
        BinaryWriter row = UndoBlock.begin(label, length);
        for (int i = start; i < end; i++) {
            Item item = sorted.get(i);
            row.writeRaw(out.array(), item.from, item.length);
            item.removed = true;
        }
        return row.size() == row.array().length ? row.array() : row.toByteArray();
    }
}
