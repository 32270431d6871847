package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures latency percentiles in an open loop on a large tree, with ZooKeeper's client. The services run one after the
 * other, because one's background work would show in another's tail.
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
            for (int i = 1; i <= launches; i++) {
                for (ServiceSpec service : services) {
                    out.printf(Locale.ROOT, "Launch %d of %d: %s ...%n", i, launches, service.name());
                    results.computeIfAbsent(service.name(), name -> new ArrayList<>())
                            .add(launch(service));
                }
                TailResult.table(results).forEach(out::println);
                if (plot != null) {
                    Files.writeString(plot, PercentilePlot.svg(results));
                }
            }
        }
    }

    private TailResult launch(ServiceSpec service) throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-tail");
                LoadChild load = LoadChild.start(service, LOAD_HEAP, TailLoad.class)) {
            EnsembleLauncher.Running ensemble = service.ensemble().start(group);
            long createNanos = Long.parseLong(load.send(String.join(",", ensemble.addresses()) + " " + keys));
            if (warmupSeconds > 0) {
                load.send(sets + " " + gets + " " + warmupSeconds);
            }
            double pauseBefore = longestPause(ensemble);
            long cpuBefore = ResourceUsage.cpuMicros(ensemble.handles());
            String[] answers = load.send(sets + " " + gets + " " + seconds).split(TailLoad.SEPARATOR, -1);
            return new TailResult(
                    Answer.parse(answers[0]).latencies(),
                    Answer.parse(answers[1]).latencies(),
                    longestPause(ensemble),
                    (ResourceUsage.cpuMicros(ensemble.handles()) - cpuBefore) / 1e6 / seconds,
                    createNanos / 1e9,
                    pauseBefore,
                    ResourceUsage.peakMegabytes(ensemble.handles().get(0).pid()));
        }
    }

    /** The longest GC pause of any server since the last call, in milliseconds. */
    private static double longestPause(EnsembleLauncher.Running ensemble) throws IOException {
        double longest = 0;
        for (GcLog log : ensemble.pauses()) {
            longest = Math.max(longest, log.pausesMillis().getMax());
        }
        return longest;
    }
}
