package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.ValueName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/** Which parts of log entries a file has, and where; by zxid. Numbers in one array, since there is one for each large value. */
final class Extents {
    /** The offset of a value that the file says is lost. */
    static final long NOWHERE = -1;

    /** Zxid; where it begins in the entry and its length; offset in the file. */
    private static final int FIELDS = 3;

    private long[] fields = new long[0];
    private int count;

    /** Cheap where they come nearly in order. */
    void add(long zxid, int at, int length, long offset) {
        if (fields.length == count * FIELDS) {
            fields = Arrays.copyOf(fields, (count + count / 2 + 8) * FIELDS);
        }
        int place = (zxid >= highest() ? count : firstAfter(zxid)) * FIELDS;
        System.arraycopy(fields, place, fields, place + FIELDS, count * FIELDS - place);
        fields[place] = zxid;
        fields[place + 1] = (long) at << Integer.SIZE | length;
        fields[place + 2] = offset;
        count++;
    }

    /** Leaves this one empty. */
    void moveTo(Extents other) {
        for (int i = 0; i < count; i++) {
            other.add(zxid(i), at(i), length(i), offset(i));
        }
        count = 0;
    }

    boolean isEmpty() {
        return count == 0;
    }

    long lowest() {
        return count == 0 ? Long.MAX_VALUE : zxid(0);
    }

    long highest() {
        return count == 0 ? 0 : zxid(count - 1);
    }

    /** Where that value may be, what was written last first: a slot of Multi-Paxos can have had other entries before. */
    List<Long> offsetsOf(ValueName name) {
        if (name.zxid() < lowest() || name.zxid() > highest()) {
            return List.of();
        }
        List<Long> offsets = new ArrayList<>(1);
        for (int i = firstAfter(name.zxid()) - 1; i >= 0 && zxid(i) == name.zxid(); i--) {
            if (covers(i, name)) {
                offsets.add(offset(i) == NOWHERE ? NOWHERE : offset(i) + name.at() - at(i));
            }
        }
        return offsets;
    }

    /** The indexes of those values that may be here. */
    BitSet among(List<ValueName> sorted) {
        BitSet found = new BitSet();
        for (int i = 0; i < count; i++) {
            int next = -1 - Collections.binarySearch(sorted, new ValueName(zxid(i), at(i), 0, 0)); // none is that short
            for (; next < sorted.size() && beginsIn(i, sorted.get(next)); next++) {
                if (covers(i, sorted.get(next))) {
                    found.set(next);
                }
            }
        }
        return found;
    }

    private boolean beginsIn(int i, ValueName name) {
        return name.zxid() == zxid(i) && name.at() >= at(i) && name.at() - at(i) < length(i);
    }

    private boolean covers(int i, ValueName name) {
        return beginsIn(i, name) && name.length() <= length(i) - (name.at() - at(i));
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
