package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The records that are not in a block yet, in the order in which they were added. When they take too much room, some are sealed. */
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
    private final List<OpenRecord> items = new ArrayList<>();

    /** Indexes the records of semantics version 7. */
    private final PrefixGroups unranked = new PrefixGroups();

    private final TierGroup.Chooser tiers = new TierGroup.Chooser();

    private long blobBytes;
    private long hash;
    private boolean dirty;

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

    void add(
            Moment replaced,
            String path,
            Znode znode,
            Tier tier,
            boolean deleted,
            int writer,
            @Nullable Author author) {
        int from = out.size();
        UndoRecords.write(out, replaced, path, znode, tier, deleted, writer, author);
        added(replaced, path, tier, from, UndoRecords.blobBytesOf(znode));
    }

    private void added(Moment replaced, String path, Tier tier, int from, int itsBlobBytes) {
        int length = out.size() - from;
        OpenRecord item = new OpenRecord(
                replaced, path, tier, from, length, itsBlobBytes, hashes.of(KEY, out.array(), from, length));
        items.add(item);
        tiers.add(item);
        if (tier == Tier.UNRANKED) {
            unranked.add(item);
        }
        hash += item.hash;
        blobBytes += itsBlobBytes;
        dirty = true;
    }

    void restore(byte[] row) {
        for (UndoRecords records = new UndoRecords(row, 0, row.length); records.next(); ) {
            int from = out.size();
            out.writeRaw(row, records.from(), records.length());
            added(records.replaced(), records.path(), records.tier(), from, records.blobBytes());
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
            compact();
        }
        return newest;
    }

    /** Replaces the row by one without the removed records. */
    private void compact() {
        byte[] old = out.array();
        out = new BinaryWriter(out.size() + HEADROOM_BYTES);
        items.removeIf(item -> item.removed);
        unranked.forgetRemoved();
        tiers.clear();
        blobBytes = 0;
        hash = 0;
        for (OpenRecord item : items) {
            int from = out.size();
            out.writeRaw(old, item.from, item.length);
            item.from = from;
            tiers.add(item);
            blobBytes += item.blobBytes;
            hash += item.hash;
        }
        dirty = true;
    }

    /**
     * While there are too many records for a log of this limit, seals at least half of the heaviest tier into one block.
     *
     * @param blocks receives the records and the row of each new block
     * @return whether any block was sealed
     */
    boolean sealTierIfFull(long logBytesMax, BiConsumer<TierGroup, byte[]> blocks) {
        int before = items.size();
        long weightMax = Math.min(TIER_WEIGHT_MAX, logBytesMax / BLOCKS_PER_SEAL);
        while (weight() > weightMax || out.size() >= BLOCK_WEIGHT_MIN * BLOCKS_PER_SEAL) {
            TierGroup group = tiers.heaviest();
            blocks.accept(group, seal(group.label(), group.records()));
            compact();
        }
        return items.size() < before;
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
            unranked.forEachHeavy(blockWeightMin, (label, group) -> blocks.accept(seal(label, group)));
            unranked.forgetRemoved();
        } while (unranked.exceeds(lengthMax / 2, weightMax / 2));
        compact();
    }

    /** Marks the records as removed, and returns the row of their block. */
    private byte[] seal(String label, List<OpenRecord> group) {
        int length = 0;
        for (OpenRecord item : group) {
            length += item.length;
        }
        BinaryWriter row = UndoBlock.begin(label, length);
        for (OpenRecord item : group) {
            row.writeRaw(out.array(), item.from, item.length);
            item.removed = true;
        }
        return row.finish();
    }
}
