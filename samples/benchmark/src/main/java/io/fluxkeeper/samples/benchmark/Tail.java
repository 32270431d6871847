package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * Measures latency percentiles in an open loop on a large tree in its steady state, with ZooKeeper's client. By default, the services run one
 * after the other, because one's background work would show in another's tail.
 */
@Command(
        name = "tail",
        sortOptions = false,
        usageHelpAutoWidth = true,
        showDefaultValues = true,
        description =
                "Creates a tree, fills the logs, sends random sets and gets at fixed rates, and prints percentiles.")
public final class Tail extends Experiment {
    private static final int RATE_MAX = 100_000;
    private static final int SECONDS_MAX = 86_400;
    private static final String LOAD_HEAP = "512m";
    private static final Duration SHIPPED_SCRUB_INTERVAL = Duration.ofMinutes(10);

    /** Serving its metrics costs a peer CPU time, so a long window samples them less often than each second. */
    private static final int SAMPLES_PER_WINDOW = 120;

    @Option(
            names = "--against",
            split = ",",
            paramLabel = "WHAT",
            description = "Also measure zookeeper, the Fluxkeeper build in a directory, or this build with"
                    + " 'jvm:[JAVA_HOME] [OPTIONS]'. The first is the baseline.")
    private List<String> against = List.of();

    @Option(names = "--keys", paramLabel = "N", description = "Number of znodes, with 100 bytes; 1%% have 2,000.")
    private int keys = 1_000_000;

    @Option(names = "--sets", paramLabel = "N", description = "Sets per second.")
    private int sets = 400;

    @Option(names = "--gets", paramLabel = "N", description = "Gets per second.")
    private int gets = 1_600;

    @Option(names = "--seconds", paramLabel = "N", description = "Length of the measurement.")
    private int seconds = 600;

    @Option(names = "--warmup-seconds", paramLabel = "N", description = "Time under the same load before it.")
    private int warmupSeconds = 30;

    @Option(
            names = "--fill-seconds",
            paramLabel = "N",
            description = "Time limit of the burst of writes that fills the logs. 0 skips it.")
    private int fillSeconds = 900;

    @Option(
            names = "--scrub-seconds",
            paramLabel = "N",
            description = "The peers' scrub.interval, for short runs. By default, it is as shipped.")
    private @Nullable Integer scrubSeconds;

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

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Draw the percentiles into NAME.svg, and latency over time into NAME-time.svg.")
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
        requireRange("--fill-seconds", fillSeconds, 0, SECONDS_MAX);
        if (scrubSeconds != null) {
            requireRange("--scrub-seconds", scrubSeconds, 1, SECONDS_MAX);
        }
        against.stream().filter(name -> name.startsWith(ServerJvm.PREFIX)).forEach(ServerJvm::parse);
        requireServers(serverHeap, consensus);
        requirePlotDirectory(plot);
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
                    launch(each, new LinkedHashMap<>(), results, out);
                }
                TailResult.table(results).forEach(out::println);
                if (plot != null) {
                    Files.writeString(plot, PercentilePlot.svg(results));
                    Files.writeString(TimelinePlot.beside(plot), TimelinePlot.svg(results));
                }
            }
        }
    }

    /** Starts the services that are not running yet, measures all of them in turns, and stops them. */
    private void launch(
            List<ServiceSpec> services,
            Map<String, TailRun> running,
            Map<String, List<TailResult>> results,
            PrintStream out)
            throws IOException, InterruptedException {
        if (services.isEmpty()) {
            takeTurns(running, results);
            return;
        }
        ServiceSpec service = services.get(0);
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-tail");
                LoadChild load = LoadChild.start(service, LOAD_HEAP, TailLoad.class)) {
            Duration scrubInterval = scrubSeconds == null ? null : Duration.ofSeconds(scrubSeconds);
            EnsembleLauncher.Running ensemble =
                    service.ensemble().observed(scrubInterval).start(group);
            Duration samplePeriod = Duration.ofSeconds(Math.max(1, seconds / SAMPLES_PER_WINDOW));
            try (BackgroundWork background = new BackgroundWork(ensemble.probes(), samplePeriod)) {
                TailRun run = new TailRun(
                        ensemble,
                        load,
                        background,
                        settings(),
                        news -> out.println("  " + service.name() + ": " + news));
                run.fill();
                running.put(service.name(), run);
                launch(services.subList(1, services.size()), running, results, out);
            }
        }
    }

    /** A short window does not wait for a scrubber pass at the shipped interval. */
    private TailRun.Settings settings() {
        Duration shipped = seconds < SHIPPED_SCRUB_INTERVAL.toSeconds() ? Duration.ZERO : SHIPPED_SCRUB_INTERVAL;
        Duration interval = scrubSeconds == null ? shipped : Duration.ofSeconds(scrubSeconds);
        return new TailRun.Settings(keys, sets, gets, fillSeconds, warmupSeconds, seconds, interval);
    }

    private void takeTurns(Map<String, TailRun> running, Map<String, List<TailResult>> results)
            throws IOException, InterruptedException {
        for (TailRun run : running.values()) {
            run.warmUp();
        }
        for (int turn = 0; turn < turns; turn++) {
            for (Map.Entry<String, TailRun> run : running.entrySet()) {
                results.computeIfAbsent(run.getKey(), name -> new ArrayList<>())
                        .add(run.getValue().measure());
            }
        }
    }
}
