package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.undo.Labels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Sums up steady activity by directory. If there are too many directories, ancestors stand for the deepest ones. */
final class Folds {
    private static final int ROWS_MAX = 5;

    private Map<String, Span> byDirectory = new TreeMap<>();
    private int depth = Integer.MAX_VALUE;

    void add(Span span) {
        byDirectory.merge(cut(Objects.requireNonNullElse(span.directory(), span.path()), depth), span, Span::plus);
        while (byDirectory.size() > ROWS_MAX) {
            Map<String, Span> deeper = byDirectory;
            depth = deeper.keySet().stream().mapToInt(Labels::depthOf).max().orElseThrow() - 1;
            byDirectory = new TreeMap<>();
            deeper.forEach((directory, sum) -> byDirectory.merge(cut(directory, depth), sum, Span::plus));
        }
    }

    /** Returns the ancestor at this depth, or else the directory itself. */
    static String cut(String directory, int depth) {
        int end = 0;
        for (int level = 0; level < depth && end >= 0; level++) {
            end = directory.indexOf('/', end + 1);
        }
        return end < 0 ? directory : directory.substring(0, Math.max(1, end));
    }

    List<Event> events() {
        return byDirectory.values().stream()
                .filter(sum -> sum.count() > 0)
                .map(sum -> new Event(sum, true))
                .toList();
    }
}
