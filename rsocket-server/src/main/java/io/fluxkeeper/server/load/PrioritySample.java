package io.fluxkeeper.server.load;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * A weighted random sample of one period's requests, by priority sampling (Duffield, Lund and Thorup). It keeps the
 * requests of the lowest ranks, and gives unbiased sums for any subset of the requests. Thread-safe.
 */
final class PrioritySample {
    static final int SAMPLES_MAX = 512;

    final long endNanos;

    private final PriorityQueue<Sample> highestRankFirst =
            new PriorityQueue<>(Comparator.comparingDouble(Sample::rank).reversed());

    /** The lowest rank that was not kept. It falls as the period fills up, so ever fewer requests take the lock. */
    private volatile double threshold = Double.POSITIVE_INFINITY;

    PrioritySample(long endNanos) {
        this.endNanos = endNanos;
    }

    double threshold() {
        return threshold;
    }

    synchronized void add(Sample sample) {
        if (sample.rank() < threshold) {
            highestRankFirst.add(sample);
            if (highestRankFirst.size() > SAMPLES_MAX) {
                threshold = highestRankFirst.remove().rank();
            }
        }
    }

    /** Returns the samples that are not older than {@code sinceNanos}. */
    List<Estimate> estimates(long sinceNanos) {
        List<Sample> kept;
        double limit;
        synchronized (this) { // event loops wait for this lock, so only the copy is made under it
            kept = List.copyOf(highestRankFirst);
            limit = threshold;
        }
        return kept.stream()
                .filter(sample -> sample.nanos() - sinceNanos >= 0)
                .map(sample -> new Estimate(sample, 1 / Math.min(1, sample.weight() * limit)))
                .toList();
    }
}
