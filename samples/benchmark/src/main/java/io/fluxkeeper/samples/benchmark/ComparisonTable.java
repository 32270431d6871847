package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.RunningService.Launch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Formats a comparison as Markdown tables of medians over the launches. The first service is the baseline. */
final class ComparisonTable {
    private static final String HEADER =
            "| workload, bytes, connections / in flight | service | operations/s | launches | ratio | p50 ms"
                    + " | p99 ms | server CPU µs/op | without compiler | client CPU µs/op | paused % | written bytes/op | memory of each server, MB"
                    + " | CPU ratio | network bytes/op | longest pause ms |";

    private static final String START_HEADER =
            "| service | empty server, CPU s | ratio | memory, MB | one command, CPU s | ratio |";

    private ComparisonTable() {}

    static List<String> header() {
        return withRuler(HEADER);
    }

    static String label(Options stage) {
        return String.format(
                        Locale.ROOT,
                        "%s, %,d, %d / %d",
                        stage.workload.name().toLowerCase(Locale.ROOT),
                        stage.valueBytes,
                        stage.connections,
                        stage.slots())
                + qualifiers(stage);
    }

    private static String qualifiers(Options stage) {
        return (stage.workload == Workload.LIST || stage.workload.hasLargeTree()
                        ? String.format(Locale.ROOT, ", %,d znodes", stage.keys)
                        : "")
                + (stage.warmupSeconds == 0 ? ", no warm-up" : "");
    }

    /** Like {@link #label}, for a place without the table's header. */
    static String title(Options stage) {
        return String.format(
                        Locale.ROOT,
                        "%s: %,d bytes, %,d connections, %,d in flight",
                        stage.workload.name().toLowerCase(Locale.ROOT),
                        stage.valueBytes,
                        stage.connections,
                        stage.slots())
                + qualifiers(stage);
    }

    /**
     * Formats the results of one workload, with one row per service.
     *
     * @param launches the launches of each service, in the same order as {@code names}
     */
    static List<String> rows(Options stage, List<String> names, List<List<Launch>> launches) {
        return IntStream.range(0, names.size())
                .mapToObj(i -> row(label(stage), names.get(i), launches.get(i), launches.get(0)))
                .toList();
    }

    /**
     * Formats the table of startup costs, with one row per service.
     *
     * @param launches the launches of each service, in the same order as {@code names}
     */
    static List<String> starts(List<String> names, List<List<StartCost>> launches) {
        List<String> lines = new ArrayList<>(withRuler(START_HEADER));
        for (int i = 0; i < names.size(); i++) {
            List<StartCost> costs = launches.get(i);
            lines.add("| "
                    + String.join(
                            " | ",
                            names.get(i),
                            withRatio(costs, launches.get(0), StartCost::serverSeconds),
                            median("%.0f", costs, StartCost::serverMegabytes),
                            withRatio(costs, launches.get(0), StartCost::commandSeconds))
                    + " |");
        }
        return lines;
    }

    static String floor(List<LatencyFloor> floors) {
        return "Minimum possible write latency: "
                + withSpread(floors.stream().map(LatencyFloor::writeMillis).toList()) + " ms, for one fsync of "
                + median("%.3f", floors, LatencyFloor::fsyncMillis) + " ms and two round trips of "
                + median("%.3f", floors, LatencyFloor::roundTripMillis)
                + " ms. A write through a follower adds a third round trip.";
    }

    static List<String> withRuler(String header) {
        return List.of(header, header.replaceAll("[^|]+", "---"));
    }

    /** Formats two table cells: a startup cost, and its ratio to the baseline's cost in the same launch. */
    private static String withRatio(List<StartCost> of, List<StartCost> first, Function<StartCost, Double> value) {
        List<Double> ratios = IntStream.range(0, of.size())
                .mapToObj(i -> value.apply(of.get(i)) / value.apply(first.get(i)))
                .toList();
        return withSpread(of.stream().map(value).toList()) + " | " + withSpread(ratios);
    }

    /** The median rate of each launch. */
    static List<Double> rates(List<Launch> launches) {
        return launches.stream()
                .map(launch -> Statistics.median(launch.rates()))
                .toList();
    }

    private static String row(String workload, String name, List<Launch> of, List<Launch> first) {
        List<Double> rates = rates(of);
        List<Double> ratios = new ArrayList<>();
        List<Double> cpuRatios = new ArrayList<>();
        for (int i = 0; i < of.size(); i++) {
            ratios.add(ratio(of.get(i), first.get(i)));
            cpuRatios.add(of.get(i).withoutCompilerMicros() / first.get(i).withoutCompilerMicros());
        }
        double longestPause =
                Statistics.greatest(of.stream().map(Launch::longestPauseMillis).toList());
        Histogram latencies = new Histogram(3);
        of.forEach(launch -> latencies.add(launch.latencies()));
        return "| "
                + String.join(
                        " | ",
                        workload,
                        name,
                        text("%,.0f", Statistics.median(rates)),
                        spread("%,.0f", rates),
                        withSpread(ratios),
                        text("%.2f", latencies.getValueAtPercentile(50) / 1e6),
                        text("%.2f", latencies.getValueAtPercentile(99) / 1e6),
                        median("%.1f", of, Launch::serverCpuMicros),
                        median("%.1f", of, Launch::withoutCompilerMicros),
                        median("%.1f", of, Launch::clientCpuMicros),
                        median("%.2f", of, Launch::pausedPercent),
                        median("%,.0f", of, Launch::writtenBytes),
                        of.get(of.size() - 1).peakMegabytes().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(" / ")),
                        withSpread(cpuRatios),
                        median("%,.0f", of, Launch::networkBytes),
                        longestPause < 0 ? "-" : text("%.0f", longestPause))
                + " |";
    }

    /** Divides each round's throughput by the baseline's throughput in the same round, and returns the median ratio. */
    private static double ratio(Launch launch, Launch first) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < launch.rates().size(); i++) {
            ratios.add(launch.rates().get(i) / first.rates().get(i));
        }
        return Statistics.median(ratios);
    }

    static String withSpread(List<Double> ratios) {
        return text("%.2f", Statistics.median(ratios)) + " (" + spread("%.2f", ratios) + ")";
    }

    private static String spread(String format, List<Double> values) {
        return text(format, Statistics.least(values)) + " to " + text(format, Statistics.greatest(values));
    }

    /** Formats the median over all launches. A negative median means that the value is unknown, and is shown as "-". */
    private static <T> String median(String format, List<T> launches, ToDoubleFunction<T> value) {
        double median =
                Statistics.median(launches.stream().map(value::applyAsDouble).toList());
        return median < 0 ? "-" : text(format, median);
    }

    private static String text(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
