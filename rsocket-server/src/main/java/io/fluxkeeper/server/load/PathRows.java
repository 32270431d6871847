package io.fluxkeeper.server.load;

import io.fluxkeeper.core.protocol.LoadCounts;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Groups samples by path into hierarchical heavy hitters. A busy path gets a row, and the other paths are added up
 * towards the root until their sum is large enough. Load that is spread over many children thus shows at their parent.
 */
final class PathRows {
    /** The share of any measure that earns a row. It bounds the rows to 20 per measure, and one for the rest. */
    static final double SHARE_MIN = 0.05;

    private PathRows() {}

    static SortedMap<SampledPath, Tally> of(Tally all) {
        LoadCounts whole = all.counts();
        TreeMap<SampledPath, Tally> pending = new TreeMap<>();
        for (Estimate estimate : all.estimates()) {
            SampledPath path = estimate.sample().path();
            if (path != null) {
                pending.computeIfAbsent(path, any -> new Tally()).add(estimate);
            }
        }
        SortedMap<SampledPath, Tally> rows = new TreeMap<>();
        while (!pending.isEmpty()) {
            Map.Entry<SampledPath, Tally> deepest = pending.pollFirstEntry();
            SampledPath enclosing = deepest.getKey().enclosing();
            if (enclosing == null || deepest.getValue().hasShare(SHARE_MIN, whole)) {
                rows.put(deepest.getKey(), deepest.getValue());
            } else {
                pending.computeIfAbsent(enclosing, any -> new Tally()).addAll(deepest.getValue());
            }
        }
        return rows;
    }
}
