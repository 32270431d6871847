package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.BlobRef;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/**
 * An index of one file's extents, sorted by zxid. An extent maps a byte range of a log entry to an offset in the file.
 * There is an extent for every blob, so the index uses one primitive array to save heap.
 */
final class Extents {
    /** A sentinel offset, which means that the file records the blob as lost. */
    static final long LOST_OFFSET = -1;

    /**
     * The number of longs per extent. The first is the zxid, the second packs the offset and length within the log
     * entry, and the third is the file offset.
     */
    private static final int FIELDS = 3;

    private long[] fields = new long[0];
    private int count;

    /** Adds an extent. Insertion is fast if extents are added in nearly ascending zxid order. */
    void add(long zxid, int at, int length, long offset) {
        if (fields.length == count * FIELDS) {
            fields = Arrays.copyOf(fields, (count + count / 2 + 8) * FIELDS);
        }
        int index = (zxid >= highest() ? count : firstAfter(zxid)) * FIELDS;
        System.arraycopy(fields, index, fields, index + FIELDS, count * FIELDS - index);
        fields[index] = zxid;
        fields[index + 1] = (long) at << Integer.SIZE | length;
        fields[index + 2] = offset;
        count++;
    }

    /** Moves all extents to {@code other}, leaving this index empty. */
    void moveTo(Extents other) {
        for (int i = 0; i < count; i++) {
            other.add(zxid(i), at(i), length(i), offset(i));
        }
        count = 0;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Whether the extents have this total length, and fill a file of this size when each has a {@link BlobHeader}. */
    boolean fill(long lengths, long fileBytes) {
        long total = 0;
        long stored = 0;
        for (int i = 0; i < count; i++) {
            total += length(i);
            stored += BlobHeader.BYTES + BatchHeader.padded(length(i));
        }
        return total == lengths && stored == fileBytes;
    }

    long lowest() {
        return count == 0 ? Long.MAX_VALUE : zxid(0);
    }

    long highest() {
        return count == 0 ? 0 : zxid(count - 1);
    }

    /**
     * The file offsets at which the blob may be stored, newest first. There can be several, because Multi-Paxos may
     * write different values for the same slot.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<Long> offsetsOf(BlobRef ref) {
        if (ref.zxid() < lowest() || ref.zxid() > highest()) {
            return List.of();
        }
        List<Long> offsets = new ArrayList<>(1);
        for (int i = firstAfter(ref.zxid()) - 1; i >= 0 && zxid(i) == ref.zxid(); i--) {
            if (covers(i, ref)) {
                offsets.add(offset(i) == LOST_OFFSET ? LOST_OFFSET : offset(i) + ref.at() - at(i));
            }
        }
        return offsets;
    }

    /** Returns a bit set in which bit {@code i} is set if the file may contain the blob {@code sorted.get(i)}. */
    BitSet among(List<BlobRef> sorted) {
        BitSet found = new BitSet();
        for (int i = 0; i < count; i++) {
            // The search key has length 0, which no blob has, so the search always returns an insertion point.
            int next = -1 - Collections.binarySearch(sorted, new BlobRef(zxid(i), at(i), 0, 0));
            for (; next < sorted.size() && beginsIn(i, sorted.get(next)); next++) {
                if (covers(i, sorted.get(next))) {
                    found.set(next);
                }
            }
        }
        return found;
    }

    private boolean beginsIn(int i, BlobRef ref) {
        return ref.zxid() == zxid(i) && ref.at() >= at(i) && ref.at() - at(i) < length(i);
    }

    private boolean covers(int i, BlobRef ref) {
        return beginsIn(i, ref) && ref.length() <= length(i) - (ref.at() - at(i));
    }

    private int firstAfter(long zxid) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (zxid(middle) > zxid) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private long zxid(int i) {
        return fields[i * FIELDS];
    }

    private int at(int i) {
        return (int) (fields[i * FIELDS + 1] >>> Integer.SIZE);
    }

    private int length(int i) {
        return (int) fields[i * FIELDS + 1];
    }

    private long offset(int i) {
        return fields[i * FIELDS + 2];
    }
}
