package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import org.jspecify.annotations.Nullable;

/**
 * A segment file's metadata, as needed for trimming. It changes only during recovery or while the segment is active.
 */
final class Segment {
    static final String PREFIX = "journal-";

    private final String name;
    private final HardState start;
    private Zxid highest = Zxid.ZERO;
    private @Nullable Zxid truncatedTo;

    /** The end offset of the last readable batch, as found during recovery. */
    private int readBytes;

    /**
     * Creates the metadata of a segment.
     *
     * @param start the hard state at the start of the segment
     */
    Segment(String name, HardState start) {
        this.name = name;
        this.start = start;
    }

    /** Returns the file name of the segment that starts with the given batch. The names sort in batch order. */
    static String nameOf(long firstNumber, String suffix) {
        return String.format("%s%016x%s", PREFIX, firstNumber, suffix);
    }

    static boolean isName(String name) {
        return name.startsWith(PREFIX) && DataFileNames.hasSuffix(name);
    }

    /** The number of the segment's first batch; 0 if the name did not come from {@link #nameOf}. */
    static long firstNumber(String name) {
        String hex = DataFileNames.stemOf(name).substring(PREFIX.length());
        try {
            return hex.length() == 16 ? Math.max(0, Long.parseLong(hex, 16)) : 0;
        } catch (NumberFormatException invalidName) {
            return 0;
        }
    }

    void note(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            highest = Zxid.max(highest, append.entry().zxid());
        } else if (record instanceof DurableRecord.Accepted accepted) {
            highest = Zxid.max(highest, accepted.slot());
        } else if (record instanceof DurableRecord.SnapshotInstalled installed) {
            highest = Zxid.max(highest, installed.zxid());
        } else if (record instanceof DurableRecord.TruncateAfter truncate) {
            truncatedTo = truncatedTo == null ? truncate.last() : Zxid.min(truncatedTo, truncate.last());
        }
    }

    void readUpTo(int end) {
        readBytes = end;
    }

    int readBytes() {
        return readBytes;
    }

    String name() {
        return name;
    }

    HardState start() {
        return start;
    }

    /** The highest zxid of any entry or snapshot recorded in the segment; 0:0 if there is none. */
    Zxid highest() {
        return highest;
    }

    /** Whether a record in this segment truncates the log to before {@code position}. */
    boolean truncatesBelow(Zxid position) {
        return truncatedTo != null && position.isAfter(truncatedTo);
    }
}
