package io.fluxkeeper.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * One service's results in one measurement of {@link Tail}.
 *
 * @param sets the latencies of the sets, in nanoseconds
 * @param pauseMillis the longest GC pause of a server during the measurement
 * @param serverCores the CPU time of all servers, as a multiple of the measurement's length
 * @param earlierPauseMillis the longest GC pause while the tree was created, or during the warm-up
 * @param peakMegabytes the first server's peak resident memory
 */
record TailResult(
        Histogram sets,
        Histogram gets,
        double pauseMillis,
        double serverCores,
        double createSeconds,
        double earlierPauseMillis,
        long peakMegabytes) {
    private record Figure(String name, ToDoubleFunction<TailResult> value) {}

    private static final List<Figure> FIGURES = List.of(
            new Figure("set p50, ms", result -> millis(result.sets, 50)),
            new Figure("set p99, ms", result -> millis(result.sets, 99)),
            new Figure("set p99.9, ms", result -> millis(result.sets, 99.9)),
            new Figure("get p50, ms", result -> millis(result.gets, 50)),
            new Figure("get p99, ms", result -> millis(result.gets, 99)),
            new Figure("get p99.9, ms", result -> millis(result.gets, 99.9)),
            new Figure("longest GC pause, ms", TailResult::pauseMillis),
            new Figure("server CPU, cores", TailResult::serverCores),
            new Figure("creating the tree, s", TailResult::createSeconds),
            new Figure("longest GC pause before the measurement, ms", TailResult::earlierPauseMillis),
            new Figure("memory of a server, MB", TailResult::peakMegabytes));

    static double millis(Histogram latencies, double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /**
     * Formats a Markdown table of medians over the launches. Each service but the first also gets its ratio to the
     * first one in the same launch, with the range of that ratio.
     */
    static List<String> table(Map<String, List<TailResult>> launchesByService) {
        String header = "| figure | " + String.join(" | ", launchesByService.keySet()) + " |";
        List<String> lines = new ArrayList<>(ComparisonTable.withRuler(header));
        List<List<TailResult>> services = List.copyOf(launchesByService.values());
        for (Figure figure : FIGURES) {
            List<String> cells = new ArrayList<>(List.of(figure.name));
            for (int i = 0; i < services.size(); i++) {
                List<TailResult> own = services.get(i);
                double median = Statistics.median(
                        own.stream().map(figure.value::applyAsDouble).toList());
                cells.add(String.format(Locale.ROOT, median < 10 ? "%.2f" : "%.0f", median)
                        + (i == 0 ? "" : ": " + ratio(figure, own, services.get(0))));
            }
            lines.add("| " + String.join(" | ", cells) + " |");
        }
        return lines;
    }

    private static String ratio(Figure figure, List<TailResult> own, List<TailResult> baseline) {
        return ComparisonTable.withSpread(IntStream.range(0, own.size())
                .mapToObj(i -> figure.value.applyAsDouble(own.get(i)) / figure.value.applyAsDouble(baseline.get(i)))
                .toList());
    }
}
