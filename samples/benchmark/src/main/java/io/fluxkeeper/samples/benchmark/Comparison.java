package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.RunningService.Launch;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares services in alternating rounds, so that a temporary slowdown of the machine affects all of them. Each
 * service is launched several times, because JIT compilation differs from one launch to the next.
 */
final class Comparison {
    private static final long ROUND_MILLIS = 1_000;

    /** A round on a large tree is longer, so that checkpoints run beside the load and not only after it. */
    private static final long LARGE_TREE_ROUND_MILLIS = 5_000;

    /** How long one service is warmed up before the next service takes its turn. */
    private static final long TURN_MILLIS = 5_000;

    private final Options options;
    private final List<Options> stages;
    private final PrintStream out;

    /**
     * The results of one service in one launch.
     *
     * @param stages the result of each workload that the service takes part in
     */
    private record Result(StartCost start, Map<Options, Launch> stages) {}

    /** @param stages the workloads that each launch runs, in order */
    Comparison(Options options, List<Options> stages, PrintStream out) {
        this.options = options;
        this.stages = stages;
        this.out = out;
    }

    /** Runs the comparison. The tables are printed after every launch, so that an interrupted run still has results. */
    void run(String against) throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-installations")) {
            List<ServiceSpec> competitors = new Competitors(options.serverHeap, options.consensus, group)
                    .resolve(List.of(against.split(",", -1)));
            out.printf(
                    Locale.ROOT,
                    "Closed loop: %d ensembles of three servers, -Xmx%s; %d processors, Java %s.%n",
                    competitors.size(),
                    options.serverHeap,
                    Runtime.getRuntime().availableProcessors(),
                    System.getProperty("java.version"));
            List<List<Result>> launches = new ArrayList<>();
            List<LatencyFloor> floors = new ArrayList<>();
            for (int i = 1; i <= options.launches; i++) {
                out.printf(Locale.ROOT, "%nLaunch %d of %d ...%n", i, options.launches);
                floors.add(LatencyFloor.measure(group.directory()));
                launches.add(launch(competitors, i));
                print(competitors, launches, floors);
                if (options.plot != null) {
                    Files.writeString(options.plot, plot(competitors, launches));
                }
            }
        }
    }

    /** The service that is set up last often measures lower, so every second launch reverses the order. */
    private static <T> List<T> inOrderOf(int launch, List<T> services) {
        List<T> ordered = new ArrayList<>(services);
        if (launch % 2 == 0) {
            Collections.reverse(ordered);
        }
        return ordered;
    }

    /** Returns the results in the order of the competitors. */
    private List<Result> launch(List<ServiceSpec> competitors, int launch) throws IOException, InterruptedException {
        List<RunningService> started = new ArrayList<>();
        try {
            for (ServiceSpec competitor : inOrderOf(launch, competitors)) {
                started.add(RunningService.start(competitor, options));
            }
            List<RunningService> contenders = inOrderOf(launch, started);
            List<Result> results = contenders.stream()
                    .map(contender -> new Result(contender.startCost(), new HashMap<>()))
                    .toList();
            for (Options stage : stages) {
                List<Integer> taking = takingPart(stage, competitors);
                measure(
                        stage,
                        inOrderOf(launch, taking.stream().map(contenders::get).toList()));
                List<Long> rates = new ArrayList<>();
                for (int i : taking) {
                    Launch measured = contenders.get(i).measured();
                    results.get(i).stages().put(stage, measured);
                    rates.add(Math.round(Statistics.median(measured.rates())));
                }
                out.println(ComparisonTable.label(stage) + ": " + rates + " operations/s");
                for (int i : taking) {
                    String report = contenders.get(i).finish();
                    if (!report.isEmpty()) {
                        out.println("    " + competitors.get(i).name() + ": " + report);
                    }
                }
            }
            return results;
        } finally {
            for (RunningService contender : started) {
                contender.close();
            }
        }
    }

    /** The indexes of the services whose client library runs the workload. This build is always among them. */
    static List<Integer> takingPart(Options stage, List<ServiceSpec> competitors) {
        return IntStream.range(0, competitors.size())
                .filter(i -> stage.workload.runsWith(competitors.get(i).client()))
                .boxed()
                .toList();
    }

    private static void measure(Options stage, List<RunningService> contenders)
            throws IOException, InterruptedException {
        for (RunningService contender : contenders) {
            contender.prepare(stage);
        }
        for (long warm = 0; warm < stage.warmupSeconds * 1_000L; warm += TURN_MILLIS) {
            for (RunningService contender : contenders) {
                contender.warmUp(Math.min(TURN_MILLIS, stage.warmupSeconds * 1_000L - warm));
            }
        }
        for (RunningService contender : contenders) {
            contender.settle();
        }
        for (RunningService contender : contenders) {
            contender.startMeasuring();
        }
        long roundMillis = stage.workload.hasLargeTree() ? LARGE_TREE_ROUND_MILLIS : ROUND_MILLIS;
        List<RunningService> turns = new ArrayList<>(contenders);
        for (long left = stage.seconds * 1_000L; left > 0; left -= roundMillis) {
            for (RunningService contender : turns) {
                contender.round(Math.min(roundMillis, left));
            }
            Collections.reverse(turns);
        }
    }

    private void print(List<ServiceSpec> competitors, List<List<Result>> launches, List<LatencyFloor> floors) {
        List<String> names = competitors.stream().map(ServiceSpec::name).toList();
        out.println();
        ComparisonTable.header().forEach(out::println);
        for (Options stage : stages) {
            List<Integer> taking = takingPart(stage, competitors);
            ComparisonTable.rows(stage, taking.stream().map(names::get).toList(), measured(stage, taking, launches))
                    .forEach(out::println);
        }
        out.println();
        ComparisonTable.starts(names, byService(IntStream.range(0, names.size()).boxed(), launches, Result::start))
                .forEach(out::println);
        out.println();
        out.println(ComparisonTable.floor(floors));
    }

    private String plot(List<ServiceSpec> competitors, List<List<Result>> launches) {
        List<RatePlot.Group> groups = new ArrayList<>();
        for (Options stage : stages) {
            List<Integer> taking = takingPart(stage, competitors);
            List<List<Launch>> measured = measured(stage, taking, launches);
            Map<String, Double> rates = new LinkedHashMap<>();
            for (int i = 0; i < taking.size(); i++) {
                rates.put(
                        competitors.get(taking.get(i)).name(),
                        Statistics.median(ComparisonTable.rates(measured.get(i))));
            }
            groups.add(new RatePlot.Group(ComparisonTable.title(stage), rates));
        }
        return RatePlot.svg(groups);
    }

    private static List<List<Launch>> measured(Options stage, List<Integer> services, List<List<Result>> launches) {
        return byService(
                services.stream(),
                launches,
                result -> Objects.requireNonNull(result.stages().get(stage)));
    }

    /**
     * Extracts one value from each result, and groups the values by service. Each inner list has one value per launch.
     */
    private static <T> List<List<T>> byService(
            Stream<Integer> services, List<List<Result>> launches, Function<Result, T> part) {
        return services.map(service -> launches.stream()
                        .map(launch -> part.apply(launch.get(service)))
                        .toList())
                .toList();
    }
}
