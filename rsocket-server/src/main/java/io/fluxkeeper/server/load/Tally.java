package io.fluxkeeper.server.load;

import io.fluxkeeper.core.protocol.LoadCounts;
import io.fluxkeeper.core.protocol.LoadMeasure;
import java.util.ArrayList;
import java.util.List;

/** The samples of one row of a report, and their sums. */
final class Tally {
    private static final List<LoadMeasure> MEASURES = List.of(LoadMeasure.values());

    private final List<Estimate> estimates = new ArrayList<>();
    private double requests;
    private double reads;
    private double writes;
    private double rejected;
    private double connects;
    private double bytes;
    private double weight;

    void add(Estimate estimate) {
        Sample sample = estimate.sample();
        double count = estimate.requests();
        estimates.add(estimate);
        requests += count;
        reads += sample.kind() == LoadRequest.Kind.READ ? count : 0;
        writes += sample.kind() == LoadRequest.Kind.WRITE ? count : 0;
        connects += sample.kind() == LoadRequest.Kind.CONNECT ? count : 0;
        rejected += sample.rejected() ? count : 0;
        bytes += count * sample.bytes();
        weight += estimate.weight();
    }

    void addAll(Tally other) {
        other.estimates.forEach(this::add);
    }

    List<Estimate> estimates() {
        return estimates;
    }

    /** The sum of {@link Estimate#weight}. */
    double weight() {
        return weight;
    }

    LoadCounts counts() {
        return new LoadCounts(
                Math.round(requests),
                Math.round(reads),
                Math.round(writes),
                Math.round(rejected),
                Math.round(connects),
                Math.round(bytes));
    }

    /** Whether this row has at least the given share of the whole, by any measure. */
    boolean hasShare(double share, LoadCounts whole) {
        LoadCounts own = counts();
        for (LoadMeasure measure : MEASURES) {
            if (measure.of(own) > 0 && measure.of(own) >= share * measure.of(whole)) {
                return true;
            }
        }
        return false;
    }
}
