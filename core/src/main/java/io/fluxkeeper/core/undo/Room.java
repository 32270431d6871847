package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.ZnodeTree;

/** The room that the undo log has for the tree's size, and what the current minute's brief values have taken of it. */
final class Room extends SmallRow {
    static final String KEY = "room";

    /** The default room beside an empty tree. */
    static final long BASE_BYTES = 128 << 20;

    /** Without these limits, every value of a client that writes at full speed would be written to disk once more. */
    static final long FLEETING_BYTES_PER_MINUTE = 2 << 20;

    private static final long BRIEF_BYTES_PER_MINUTE = 16 << 20;

    /** The index may have one more block for this many znodes. */
    private static final int ZNODES_PER_BLOCK = 64;

    /** Sizes are rounded up, so that most creates do not change this row. */
    private static final long BYTES_MASK = (16 << 10) - 1;

    private static final long ZNODES_MASK = (1 << 10) - 1;

    /** {@link UndoLog#shrink} leaves the log's limit divided by this number. */
    private static final int SHRUNK_DIVISOR = 128;

    /** The operator's limit; 0 if there is none. It is stored with the settings. */
    long limit;

    // The tree's greatest size in the current retention period, and in the one before.
    private long periodStartMillis;
    private long bytes;
    private long znodes;
    private long earlierBytes;
    private long earlierZnodes;

    private long fleetingBytes;
    private long briefBytes;

    Room(UndoLog.Hash hashes) {
        super(KEY, hashes);
    }

    /** What the records of all znodes would take. */
    static long weightOf(ZnodeTree tree) {
        return tree.contentBytes() + (long) UndoRecords.OVERHEAD_BYTES * tree.size();
    }

    void measure(ZnodeTree tree) {
        long weight = weightOf(tree);
        if (weight > bytes || tree.size() > znodes) {
            bytes = Math.max(bytes, weight | BYTES_MASK);
            znodes = Math.max(znodes, tree.size() | ZNODES_MASK);
            changed();
        }
    }

    /** @param expiredMillis serves as the clock, because it does not jump ahead */
    void startMinute(long expiredMillis, long retentionMillis) {
        fleetingBytes = 0;
        briefBytes = 0;
        if (Math.abs(expiredMillis - periodStartMillis) >= retentionMillis) {
            periodStartMillis = expiredMillis;
            earlierBytes = bytes;
            earlierZnodes = znodes;
            bytes = 0;
            znodes = 0;
        }
        changed();
    }

    /** Whether to record a version. Counts it if its tier has an allowance. */
    boolean admit(Tier tier, long weight) {
        if (tier == Tier.FLEETING_VALUES && fleetingBytes < FLEETING_BYTES_PER_MINUTE) {
            fleetingBytes += weight;
        } else if (tier == Tier.BRIEF_VALUES && briefBytes < BRIEF_BYTES_PER_MINUTE + accidentBytes()) {
            briefBytes += weight;
        } else {
            return tier != Tier.FLEETING_VALUES && tier != Tier.BRIEF_VALUES;
        }
        changed();
        return true;
    }

    /** An accident can replace the whole tree, and so can its revert. */
    private long accidentBytes() {
        return 2 * Math.max(bytes, earlierBytes);
    }

    long defaultBytes() {
        return BASE_BYTES + accidentBytes();
    }

    long bytesMax() {
        return limit == 0 ? defaultBytes() : limit;
    }

    long shrunkBytes() {
        return (limit > 0 ? limit : BASE_BYTES) / SHRUNK_DIVISOR;
    }

    /** The newest blocks of this weight are kept, except for those beyond {@link #fleetingBytesMax}. */
    long newestBytes() {
        return limit == 0 ? BASE_BYTES / 2 + accidentBytes() : Math.min(limit / 2 + accidentBytes(), limit - limit / 8);
    }

    /** How much of the newest blocks one tier of fleeting records may claim. By default, a whole tree of them fits. */
    long fleetingBytesMax() {
        return limit == 0 ? bytesMax() / 2 : limit / 4;
    }

    long blocksMax() {
        return SealedBlocks.ENTRIES_MAX + Math.max(znodes, earlierZnodes) / ZNODES_PER_BLOCK;
    }

    @Override
    void writeTo(BinaryWriter out) {
        out.writeLong(periodStartMillis)
                .writeLong(bytes)
                .writeLong(znodes)
                .writeLong(earlierBytes)
                .writeLong(earlierZnodes);
        out.writeLong(fleetingBytes).writeLong(briefBytes);
    }

    void restore(BinaryReader in) {
        periodStartMillis = in.readLong();
        bytes = in.readLong();
        znodes = in.readLong();
        earlierBytes = in.readLong();
        earlierZnodes = in.readLong();
        fleetingBytes = in.readLong();
        briefBytes = in.readLong();
        in.requireEnd();
    }
}
