package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import java.util.ArrayList;
import java.util.Comparator;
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

    /** The last record before a seal overshoots the limit. Without room for it, the whole array would be doubled. */
    private static final int HEADROOM_BYTES = 2 << 10;

    private final UndoLog.Hash hashes;

    /** Only ever appended to, because the store thread may still be reading an earlier prefix. */
    private BinaryWriter out = new BinaryWriter();

    private long blobBytes;
    private long hash;
    private boolean dirty;

    private static final class Item {
        final String label;
        final int from;
        final int length;
        final int blobBytes;
        boolean sealed;

        Item(UndoRecords record) {
            label = Labels.of(record.path());
            from = record.from();
            length = record.length();
            blobBytes = record.blobBytes();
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

    void add(Moment replaced, String path, Znode znode) {
        int from = out.size();
        UndoRecords.write(out, replaced, path, znode);
        added(from, UndoRecords.blobBytesOf(znode));
    }

    private void copy(byte[] source, int from, int length, int itsBlobBytes) {
        int at = out.size();
        out.writeRaw(source, from, length);
        added(at, itsBlobBytes);
    }

    private void added(int from, int itsBlobBytes) {
        hash += hashes.of(KEY, out.array(), from, out.size() - from);
        blobBytes += itsBlobBytes;
        dirty = true;
    }

    void restore(byte[] row) {
        for (UndoRecords records = new UndoRecords(row, 0, row.length); records.next(); ) {
            copy(row, records.from(), records.length(), records.blobBytes());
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
        for (UndoRecords records = records(); records.next(); ) {
            newest = unwanted.test(records) ? records.replaced() : newest;
        }
        if (newest != null) {
            UndoRecords records = records();
            for (byte[] old = clear(); records.next(); ) {
                if (!unwanted.test(records)) {
                    copy(old, records.from(), records.length(), records.blobBytes());
                }
            }
        }
        return newest;
    }

    private byte[] clear() {
        byte[] old = out.array();
        out = new BinaryWriter(out.size() + HEADROOM_BYTES);
        blobBytes = 0;
        hash = 0;
        dirty = true;
        return old;
    }

    /**
     * If there are too many records for a log of this limit, moves at least half of them into blocks.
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
        List<Item> items = new ArrayList<>();
        for (UndoRecords records = records(); records.next(); ) {
            items.add(new Item(records));
        }
        List<Item> rest = new ArrayList<>(items);
        rest.sort(Comparator.comparing(item -> item.label));
        do {
            sealHeaviest(rest, blockWeightMin, blocks);
            rest.removeIf(item -> item.sealed);
        } while (lengthOf(rest) > lengthMax / 2 || weightOf(rest) > weightMax / 2);
        byte[] old = clear();
        items.stream().filter(item -> !item.sealed).forEach(item -> copy(old, item.from, item.length, item.blobBytes));
    }

    /** Seals each group of the sorted items that has a common prefix, is heavy enough, and contains no smaller such group. */
    private void sealHeaviest(List<Item> group, long weightMin, Consumer<byte[]> blocks) {
        String first = group.get(0).label;
        int common = Labels.commonLength(first, group.get(group.size() - 1).label);
        boolean hasHeavyPart = false;
        for (int from = 0, to = 0; common < first.length() && from < group.size(); from = to) {
            while (to < group.size()
                    && group.get(to).label.charAt(common)
                            == group.get(from).label.charAt(common)) {
                to++;
            }
            if (weightOf(group.subList(from, to)) >= weightMin) {
                sealHeaviest(group.subList(from, to), weightMin, blocks);
                hasHeavyPart = true;
            }
        }
        if (!hasHeavyPart) {
            BinaryWriter row = UndoBlock.begin(first.substring(0, common), lengthOf(group));
            for (Item item : group) {
                row.writeRaw(out.array(), item.from, item.length);
                item.sealed = true;
            }
            blocks.accept(row.size() == row.array().length ? row.array() : row.toByteArray());
        }
    }

    private static int lengthOf(List<Item> items) {
        int length = 0;
        for (Item item : items) {
            length += item.length;
        }
        return length;
    }

    private static long weightOf(List<Item> items) {
        long weight = 0;
        for (Item item : items) {
            weight += (long) item.length + item.blobBytes;
        }
        return weight;
    }
}
