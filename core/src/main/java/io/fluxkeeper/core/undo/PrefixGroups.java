package io.fluxkeeper.core.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Groups the open records into blocks by the rule of semantics version 7. The records of quiet paths stay behind, so they do not
 * share the fate of a busy path's block.
 */
final class PrefixGroups {
    /**
     * By label and then by age. The records are sorted as they arrive, because all peers seal at the same transaction, and a sort at
     * that moment would stall the whole ensemble for milliseconds.
     */
    private final List<Labelled> sorted = new ArrayList<>();

    private record Labelled(String label, OpenRecord record) {}

    void add(OpenRecord record) {
        String label = Labels.of(record.path);
        sorted.add(positionAfter(label), new Labelled(label, record));
    }

    /** The index of the first record whose label is greater than this one. */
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

    void forgetRemoved() {
        sorted.removeIf(item -> item.record.removed);
    }

    boolean exceeds(long lengthMax, long weightMax) {
        long length = 0;
        long weight = 0;
        for (Labelled item : sorted) {
            length += item.record.length;
            weight += item.record.weight();
        }
        return length > lengthMax || weight > weightMax;
    }

    /** Visits each group that has a common prefix, is heavy enough, and contains no smaller such group, with its label. */
    void forEachHeavy(long weightMin, BiConsumer<String, List<OpenRecord>> groups) {
        forEachHeavy(0, sorted.size(), weightMin, groups);
    }

    private void forEachHeavy(int start, int end, long weightMin, BiConsumer<String, List<OpenRecord>> groups) {
        String first = sorted.get(start).label;
        int common = end - start == 1 ? first.length() : Labels.commonLength(first, sorted.get(end - 1).label);
        boolean hasHeavyPart = false;
        for (int from = start, to = start; common < first.length() && from < end; from = to) {
            char next = sorted.get(from).label.charAt(common);
            long weight = 0;
            for (; to < end && sorted.get(to).label.charAt(common) == next; to++) {
                weight += sorted.get(to).record.weight();
            }
            if (weight >= weightMin) {
                forEachHeavy(from, to, weightMin, groups);
                hasHeavyPart = true;
            }
        }
        if (!hasHeavyPart) {
            List<OpenRecord> group = new ArrayList<>(end - start);
            for (int i = start; i < end; i++) {
                group.add(sorted.get(i).record);
            }
            groups.accept(first.substring(0, common), group);
        }
    }
}
