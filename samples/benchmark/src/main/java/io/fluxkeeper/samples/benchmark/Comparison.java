package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.RunningService.Launch;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares services in alternating rounds, so that a temporary slowdown of the machine affects all of them. Each
 * service is launched several times, because JIT compilation differs from one launch to the next.
 */
final class Comparison {
    private static final long ROUND_MILLIS = 1_000;

    /** How long one service is warmed up before the next service takes its turn. */
    private static final long TURN_MILLIS = 5_000;

    private final Options options;
    private final List<Options> stages;
    private final PrintStream out;

    /**
     * The results of one service in one launch.
     *
     * @param stages one result for each workload
     */
    private record Result(StartCost start, List<Launch> stages) {}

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
                print(competitors.stream().map(ServiceSpec::name).toList(), launches, floors);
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
                    .map(contender -> new Result(contender.startCost(), new ArrayList<>()))
                    .toList();
            for (Options stage : stages) {
                measure(stage, started);
                List<Long> rates = new ArrayList<>();
                for (int i = 0; i < contenders.size(); i++) {
                    Launch measured = contenders.get(i).measured();
                    results.get(i).stages().add(measured);
                    rates.add(Math.round(Statistics.median(measured.rates())));
                }
                out.println(ComparisonTable.label(stage) + ": " + rates + " operations/s");
            }
            return results;
        } finally {
            for (RunningService contender : started) {
                contender.close();
            }
        }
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
        contenders.forEach(RunningService::startMeasuring);
        List<RunningService> turns = new ArrayList<>(contenders);
        for (int i = 0; i < stage.seconds; i++) {
            for (RunningService contender : turns) {
                contender.round(ROUND_MILLIS);
            }
            Collections.reverse(turns);
        }
    }

    private void print(List<String> names, List<List<Result>> launches, List<LatencyFloor> floors) {
        out.println();
        ComparisonTable.header().forEach(out::println);
        for (int i = 0; i < stages.size(); i++) {
            int stage = i;
            ComparisonTable.rows(
                            stages.get(stage),
                            names,
                            byService(launches, result -> result.stages().get(stage)))
                    .forEach(out::println);
        }
        out.println();
        ComparisonTable.starts(names, byService(launches, Result::start)).forEach(out::println);
        out.println();
        out.println(ComparisonTable.floor(floors));
    }

    /**
     * Extracts one value from each result, and groups the values by service. Each inner list has one value per launch.
     */
    private static <T> List<List<T>> byService(List<List<Result>> launches, Function<Result, T> part) {
        return IntStream.range(0, launches.get(0).size())
                .mapToObj(service -> launches.stream()
                        .map(launch -> part.apply(launch.get(service)))
                        .toList())
                .toList();
    }
}
