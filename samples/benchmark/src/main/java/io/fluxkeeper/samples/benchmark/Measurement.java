package io.fluxkeeper.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The results of a trial.
 *
 * @param roundRates operations/s of each round
 * @param latencies the latencies of all operations, in nanoseconds
 * @param operations the number of operations completed within the rounds
 * @param serverCpuMicros CPU time that the servers used during the rounds; negative if unknown
 * @param clientCpuMicros CPU time that this process used during the rounds; negative if unknown
 */
record Measurement(
        List<Double> roundRates, Histogram latencies, long operations, long serverCpuMicros, long clientCpuMicros) {

    double medianRate() {
        return Statistics.median(roundRates);
    }

    double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /**
     * Divides each round's throughput by that of the corresponding round in {@code other}, and returns the median
     * ratio. A slowdown of the machine that affects both rounds cancels out.
     */
    double medianRatioTo(Measurement other) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < roundRates.size(); i++) {
            ratios.add(roundRates.get(i) / other.roundRates.get(i));
        }
        return Statistics.median(ratios);
    }
}
