package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures latency percentiles in an open loop on a large tree, with ZooKeeper's client. By default, the services run one
 * after the other, because one's background work would show in another's tail.
 */
@Command(
        name = "tail",
        sortOptions = false,
        usageHelpAutoWidth = true,
        showDefaultValues = true,
        description = "Creates a tree, sends sets and gets of random znodes at fixed rates, and prints percentiles.")
public final class Tail extends Experiment {
    private static final int RATE_MAX = 100_000;
    private static final int SECONDS_MAX = 86_400;
    private static final String LOAD_HEAP = "512m";

    @Option(
            names = "--against",
            split = ",",
            paramLabel = "WHAT",
            description = "Also measure zookeeper, or the Fluxkeeper build in a directory. The first is the baseline.")
    private List<String> against = List.of();

    @Option(names = "--keys", paramLabel = "N", description = "Number of znodes, each with 100 bytes.")
    private int keys = 1_000_000;

    @Option(names = "--sets", paramLabel = "N", description = "Sets per second.")
    private int sets = 400;

    @Option(names = "--gets", paramLabel = "N", description = "Gets per second.")
    private int gets = 1_600;

    @Option(names = "--seconds", paramLabel = "N", description = "Length of the measurement.")
    private int seconds = 150;

    @Option(names = "--warmup-seconds", paramLabel = "N", description = "Time under the same load before it.")
    private int warmupSeconds = 30;

    @Option(names = "--server-heap", paramLabel = "SIZE", description = "Maximum heap size (-Xmx) of each server.")
    private String serverHeap = "1g";

    @Option(names = "--consensus", paramLabel = "NAME", description = "zab or multi-paxos.")
    private String consensus = "zab";

    @Option(names = "--launches", paramLabel = "N", description = "Repetitions with new processes.")
    private int launches = 3;

    @Option(
            names = "--turns",
            paramLabel = "N",
            description =
                    "Measurements in each launch. With more than one, all services stay up and take turns, so that"
                            + " a noisy machine affects them alike.")
    private int turns = 1;

    @Option(names = "--plot", paramLabel = "FILE", description = "Draw the percentiles into this SVG file.")
    private @Nullable Path plot;

    Tail() {}

    public static void main(String[] args) {
        new Tail().runAndExit(args);
    }

    @Override
    void check() {
        requireRange("--keys", keys, 1, 100_000_000);
        requireRange("--sets", sets, 1, RATE_MAX);
        requireRange("--gets", gets, 1, RATE_MAX);
        requireRange("--seconds", seconds, 1, SECONDS_MAX);
        requireRange("--warmup-seconds", warmupSeconds, 0, SECONDS_MAX);
        requireRange("--launches", launches, 1, 100);
        requireRange("--turns", turns, 1, 1_000);
        requireServers(serverHeap, consensus);
        if (plot != null && !Files.isDirectory(plot.toAbsolutePath().resolveSibling("."))) {
            throw new IllegalArgumentException("--plot must name a file in an existing directory, not " + plot);
        }
    }

    /** The table is printed after every launch, so that an interrupted run still has results. */
    @Override
    void measure(PrintStream out) throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-installations")) {
            List<ServiceSpec> services = new Competitors(serverHeap, consensus, group).forZooKeepersClient(against);
            out.printf(
                    Locale.ROOT,
                    "Open loop: %,d znodes, %,d sets and %,d gets a second for %d s, -Xmx%s; %d processors, Java %s.%n",
                    keys,
                    sets,
                    gets,
                    seconds,
                    serverHeap,
                    Runtime.getRuntime().availableProcessors(),
                    System.getProperty("java.version"));
            Map<String, List<TailResult>> results = new LinkedHashMap<>();
            List<List<ServiceSpec>> together = turns > 1
                    ? List.of(services)
                    : services.stream().map(List::of).toList();
            for (int i = 1; i <= launches; i++) {
                for (List<ServiceSpec> each : together) {
                    String names = each.stream().map(ServiceSpec::name).collect(Collectors.joining(", "));
                    out.printf(Locale.ROOT, "Launch %d of %d: %s ...%n", i, launches, names);
                    launch(each, new LinkedHashMap<>(), results);
                }
                TailResult.table(results).forEach(out::println);
                if (plot != null) {
                    Files.writeString(plot, PercentilePlot.svg(results));
                }
            }
        }
    }

    /** Starts the services that are not running yet, measures all of them in turns, and stops them. */
    private void launch(List<ServiceSpec> services, Map<String, TailRun> running, Map<String, List<TailResult>> results)
            throws IOException, InterruptedException {
        if (services.isEmpty()) {
            takeTurns(running, results);
            return;
        }
        ServiceSpec service = services.get(0);
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-tail");
                LoadChild load = LoadChild.start(service, LOAD_HEAP, TailLoad.class)) {
            running.put(service.name(), new TailRun(service.ensemble().start(group), load, keys, sets, gets));
            launch(services.subList(1, services.size()), running, results);
        }
    }

    private void takeTurns(Map<String, TailRun> running, Map<String, List<TailResult>> results) throws IOException {
        for (TailRun run : running.values()) {
            run.warmUp(warmupSeconds);
        }
        for (int turn = 0; turn < turns; turn++) {
            for (Map.Entry<String, TailRun> run : running.entrySet()) {
                results.computeIfAbsent(run.getKey(), name -> new ArrayList<>())
                        .add(run.getValue().measure(seconds));
            }
        }
    }
}
