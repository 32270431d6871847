package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.tree.Znode;
import java.util.Arrays;

/**
 * Tracks the minute, and limits how many brief versions an undo log of semantics version 7 keeps. Without a limit, a client that overwrites the same znodes thousands of times
 * a second would have every value written to disk once more. A version is brief if it was not current at a full minute. Those that
 * lasted less than a second are counted apart, so that a hot znode does not use up the allowance of a sibling that people edit.
 */
final class BriefVersions extends SmallRow {
    static final String KEY = "minute";

    /** How many brief versions of the children of one znode are kept each minute, of each of the two kinds. */
    static final int PER_MINUTE = 1_000;

    /** A blob counts as this many versions. */
    private static final int BLOB_COST = 10;

    private static final long SECOND_MILLIS = 1_000;
    private static final long MINUTE_MILLIS = 60_000;

    /** Parents share pairs of counters by hash, which bounds this row. */
    private static final int COUNTER_BITS = 7;

    private final int[] counts = new int[2 << COUNTER_BITS];

    /** The full minute at which the counted minute ends. */
    private long endMillis;

    BriefVersions(UndoLog.Hash hashes) {
        super(KEY, hashes);
    }

    /** Moves to the minute of a transaction, and returns whether that is another minute than before. */
    boolean advance(long timeMillis) {
        if (timeMillis <= endMillis && timeMillis > endMillis - MINUTE_MILLIS) {
            return false;
        }
        endMillis = (Math.floorDiv(timeMillis - 1, MINUTE_MILLIS) + 1) * MINUTE_MILLIS;
        Arrays.fill(counts, 0);
        changed();
        return true;
    }

    /** Whether to keep a version whose data is being overwritten. Counts it if it is brief. */
    boolean admit(String path, Znode replaced, long timeMillis) {
        if (replaced.mtime() <= endMillis - MINUTE_MILLIS) {
            return true;
        }
        int parent = 0;
        for (int i = path.lastIndexOf('/'); i > 0; i--) {
            parent = 31 * parent + path.charAt(i);
        }
        int kind = timeMillis - replaced.mtime() < SECOND_MILLIS ? 0 : 1;
        int counter = (parent * 0x9e3779b9 >>> Integer.SIZE - COUNTER_BITS) << 1 | kind;
        if (counts[counter] >= PER_MINUTE) {
            return false;
        }
        counts[counter] += replaced.blobRef() == null ? 1 : BLOB_COST;
        changed();
        return true;
    }

    @Override
    void writeTo(BinaryWriter out) {
        out.writeLong(endMillis);
        for (int counter = 0; counter < counts.length; counter++) {
            if (counts[counter] != 0) {
                out.writeByte(counter).writeInt(counts[counter]);
            }
        }
    }

    void restore(BinaryReader in) {
        endMillis = in.readLong();
        while (in.remaining() > 0) {
            counts[in.readByte()] = in.readInt();
        }
    }
}
