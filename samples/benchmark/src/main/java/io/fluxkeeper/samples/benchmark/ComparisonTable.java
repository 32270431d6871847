package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.RunningService.Launch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** Formats a comparison as a Markdown table of medians over the launches. The first row is the baseline. */
final class ComparisonTable {
    static final String HEADER =
            "| workload, bytes, connections / in flight | service | operations/s | launches | ratio | p50 ms"
                    + " | p99 ms | server CPU µs/op | without compiler | client CPU µs/op | paused % | written bytes/op | memory of each server, MB"
                    + " | start, CPU s | CPU ratio |";

    private ComparisonTable() {}

    /** @param launches the launches of each service, in the same order as {@code names} */
    static List<String> lines(Options options, List<String> names, List<List<Launch>> launches) {
        List<String> lines = new ArrayList<>(List.of(HEADER, HEADER.replaceAll("[^|]+", "---")));
        String workload = String.format(
                Locale.ROOT,
                "%s, %,d, %d / %d",
                options.workload.name().toLowerCase(Locale.ROOT),
                options.valueBytes,
                options.connections,
                options.inFlight);
        for (int i = 0; i < names.size(); i++) {
            lines.add(row(workload, names.get(i), launches.get(i), launches.get(0)));
        }
        return lines;
    }

    private static String row(String workload, String name, List<Launch> of, List<Launch> first) {
        List<Double> rates =
                of.stream().map(launch -> Statistics.median(launch.rates())).toList();
        List<Double> ratios = new ArrayList<>();
        List<Double> cpuRatios = new ArrayList<>();
        for (int i = 0; i < of.size(); i++) {
            ratios.add(ratio(of.get(i), first.get(i)));
            cpuRatios.add(of.get(i).withoutCompilerMicros() / first.get(i).withoutCompilerMicros());
        }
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
                        of.get(0).writtenBytes() < 0 ? "-" : median("%,.0f", of, Launch::writtenBytes),
                        of.get(of.size() - 1).peakMegabytes().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(" / ")),
                        of.get(0).startSeconds() < 0 ? "-" : median("%.1f", of, Launch::startSeconds),
                        withSpread(cpuRatios))
                + " |";
    }

    /** The median throughput ratio to the baseline, comparing adjacent rounds. */
    private static double ratio(Launch launch, Launch first) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < launch.rates().size(); i++) {
            ratios.add(launch.rates().get(i) / first.rates().get(i));
        }
        return Statistics.median(ratios);
    }

    private static String withSpread(List<Double> ratios) {
        return text("%.2f", Statistics.median(ratios)) + " (" + spread("%.2f", ratios) + ")";
    }

    private static String spread(String format, List<Double> values) {
        return text(format, Statistics.least(values)) + " to " + text(format, Statistics.greatest(values));
    }

    private static String median(String format, List<Launch> launches, ToDoubleFunction<Launch> value) {
        return text(
                format,
                Statistics.median(launches.stream().map(value::applyAsDouble).toList()));
    }

    private static String text(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
