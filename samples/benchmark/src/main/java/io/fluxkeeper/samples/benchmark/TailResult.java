package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.SteadyState.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * One service's results in one measurement of {@link Tail}.
 *
 * @param sets the latencies of the sets, in nanoseconds
 * @param figures a figure is missing or negative if it is unknown
 * @param checks a check is missing if it does not apply to the service
 */
record TailResult(
        Histogram sets, Histogram gets, Map<Figure, Double> figures, Map<Check, Boolean> checks, Timeline timeline) {
    record Timeline(LatencySeries sets, LatencySeries gets, List<Activity> activities) {}

    enum Figure {
        PAUSE("longest GC pause, ms"),
        CPU("server CPU, cores"),
        CREATION("creating the tree, s"),
        EARLIER_PAUSE("longest GC pause before the measurement, ms"),
        PEAK_MEMORY("memory of a server, MB"),
        MEMORY("mean resident memory at the end, MB"),
        ALLOCATED("allocated by all servers, MB"),
        FULL_COLLECTIONS("full collections of all servers"),
        WRITTEN("page cache dirtied by all servers, MB"),
        WRITE_CALLS("passed to write calls by all servers, MB"),
        DISK("written to the disk by any process, MB"),
        DIRECTORY("one data directory, MB"),
        STATE_BEFORE("one state file at the start, MB"),
        STATE_AFTER("one state file at the end, MB"),
        BURST("the burst, s"),
        SCRUBBING("in a scrubber pass, mean of the servers, s"),
        BACKUP("the backup, s");

        private final String label;

        Figure(String label) {
            this.label = label;
        }
    }

    private static final List<String> PERCENTILES = List.of("50", "99", "99.9");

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
        for (String rank : PERCENTILES) {
            lines.add(row("set p" + rank + ", ms", services, result -> millis(result.sets, Double.parseDouble(rank))));
        }
        for (String rank : PERCENTILES) {
            lines.add(row("get p" + rank + ", ms", services, result -> millis(result.gets, Double.parseDouble(rank))));
        }
        for (Figure figure : Figure.values()) {
            lines.add(row(figure.label, services, result -> result.figures.getOrDefault(figure, -1.0)));
        }
        for (Check check : Check.values()) {
            lines.add(line(
                    check.label,
                    services.stream().map(own -> verdict(check, own)).toList()));
        }
        return lines;
    }

    private static String row(String name, List<List<TailResult>> services, Function<TailResult, Double> value) {
        List<Double> baseline = services.get(0).stream().map(value).toList();
        List<String> cells = new ArrayList<>();
        for (List<TailResult> service : services) {
            List<Double> own = service.stream().map(value).toList();
            double median = Statistics.median(own);
            String ratio = cells.isEmpty() || Statistics.least(baseline) <= 0 ? "" : ": " + ratio(own, baseline);
            cells.add(
                    Statistics.least(own) < 0
                            ? "-"
                            : String.format(Locale.ROOT, median < 10 ? "%.2f" : "%.0f", median) + ratio);
        }
        return line(name, cells);
    }

    private static String ratio(List<Double> own, List<Double> baseline) {
        return ComparisonTable.withSpread(IntStream.range(0, own.size())
                .mapToObj(i -> own.get(i) / baseline.get(i))
                .toList());
    }

    private static String verdict(Check check, List<TailResult> results) {
        if (!results.get(0).checks.containsKey(check)) {
            return "-";
        }
        long failed = results.stream()
                .filter(result -> !result.checks.getOrDefault(check, false))
                .count();
        return failed == 0 ? "yes" : "NO in " + failed + " of " + results.size();
    }

    private static String line(String name, List<String> cells) {
        return "| " + name + " | " + String.join(" | ", cells) + " |";
    }
}
