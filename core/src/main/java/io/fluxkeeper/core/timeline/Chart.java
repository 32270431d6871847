package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PastTimeline;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/** Counts deletes and changes over time, in the shortest step that needs at most {@link #BUCKETS_MAX} buckets. */
final class Chart {
    private static final int BUCKETS_MAX = 120;

    /** Each step is a multiple of the one before, so that buckets can be merged. Longer ones are doubled. */
    private static final long[] STEP_SECONDS = {1, 5, 15, 30, 60, 300, 900, 1_800, 3_600, 10_800, 21_600, 86_400};

    private TreeMap<Long, PastTimeline.Bucket> buckets = new TreeMap<>();
    private long stepMillis = 1_000;
    private int steps;

    void add(long timeMillis, boolean delete) {
        add(new PastTimeline.Bucket(timeMillis, delete ? 0 : 1, delete ? 1 : 0));
        while (buckets.lastKey() - buckets.firstKey() >= BUCKETS_MAX) {
            Collection<PastTimeline.Bucket> shorter = buckets.values();
            buckets = new TreeMap<>();
            stepMillis = ++steps < STEP_SECONDS.length ? STEP_SECONDS[steps] * 1_000 : 2 * stepMillis;
            shorter.forEach(this::add);
        }
    }

    private void add(PastTimeline.Bucket counts) {
        long index = Math.floorDiv(counts.timeMillis(), stepMillis);
        buckets.compute(
                index,
                (same, sum) -> new PastTimeline.Bucket(
                        index * stepMillis,
                        counts.changes() + (sum == null ? 0 : sum.changes()),
                        counts.deletes() + (sum == null ? 0 : sum.deletes())));
    }

    PastTimeline with(List<PastEvent> events, int omitted) {
        return new PastTimeline(events, omitted, stepMillis, List.copyOf(buckets.values()));
    }
}
