package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/** Runs a workload or a comparison, and prints a table. Exit codes: 0 success, 1 failure, 2 usage error. */
public final class Benchmark {
    /**
     * The JVM option that gives the echo server two event loops, the same number as the clients have. Reactor Netty's
     * default is one per processor, and at least four.
     */
    static final String EVENT_LOOPS = "-Dreactor.netty.ioWorkerCount=2";

    private static final int WARM_SECONDS_MIN = 20;
    private static final int ECHO_WARMUP_SECONDS_MAX = 20;

    private final Options options;
    private final PrintStream out;

    private Benchmark(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    public static void main(String[] args) {
        System.setProperty("reactor.netty.ioWorkerCount", "2");
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.exit(run(args, out, System.err));
    }

    /** Runs the benchmark and returns the exit code. */
    static int run(String[] args, PrintStream out, PrintStream err) {
        Options options;
        List<Options> stages;
        try {
            options = Options.parse(args);
            if (options.help) {
                options.spec.commandLine().usage(out);
                return 0;
            }
            options.check();
            stages = Plan.stages(options);
        } catch (ParameterException | IllegalArgumentException wrong) {
            err.println("benchmark: " + wrong.getMessage() + " (--help lists all options)");
            return 2;
        }
        try {
            if (options.against == null) {
                new Benchmark(options, out).run();
            } else {
                new Comparison(options, stages, out).run(options.against);
            }
            return 0;
        } catch (IOException | RuntimeException failed) {
            err.println("benchmark: failed: " + failed.getMessage());
            return 1;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private void run() throws IOException, InterruptedException {
        out.printf(
                Locale.ROOT,
                "Closed loop: %d connections, %d requests in flight, values of %d bytes, %,d keys; %d s of warm-up,"
                        + " then %d rounds of 1 s; %d processors, Java %s.%n",
                options.connections,
                options.slots(),
                options.valueBytes,
                options.keys,
                options.warmupSeconds,
                options.seconds,
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"));
        if (options.warmupSeconds < WARM_SECONDS_MIN) {
            out.printf(
                    "The warm-up is shorter than %d s, so these figures include JIT compilation.%n", WARM_SECONDS_MIN);
        }
        if (options.workload == Workload.ECHO) {
            ofEcho();
        } else if (options.connect.isEmpty()) {
            ofOwnEnsemble();
        } else {
            out.printf("Peers: %s%n", String.join(", ", options.connect));
            ofEnsemble(options.connect, null);
        }
    }

    private void ofEcho() throws IOException, InterruptedException {
        try (Echo echo = Echo.start(options)) {
            Trial trial = echo.trial();
            trial.warmUp(options.warmupSeconds);
            for (int i = 0; i < options.seconds; i++) {
                trial.round();
            }
            print(List.of(Table.row(options, Workload.ECHO, trial.measured(), List.of(), null)));
        }
    }

    private void ofOwnEnsemble() throws IOException, InterruptedException {
        out.printf(
                "Starting %d peers (%s) with -Xmx%s each ...%n",
                EnsembleLauncher.PEERS, options.consensus, options.serverHeap);
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-benchmark")) {
            EnsembleLauncher.Running ensemble = FluxkeeperLauncher.of(
                            Installation.of(Build.own(), group),
                            Client.FLUXKEEPER,
                            options.serverHeap,
                            options.consensus)
                    .start(group);
            ofEnsemble(ensemble.addresses(), ensemble);
        }
    }

    /**
     * Benchmarks an ensemble and prints the results.
     *
     * @param own the ensemble that this run started; null for existing peers, from which the benchmark's znodes are
     *     deleted afterwards
     */
    private void ofEnsemble(List<String> addresses, EnsembleLauncher.@Nullable Running own)
            throws IOException, InterruptedException {
        List<ProcessHandle> servers = own == null ? List.of() : own.handles();
        ZnodeLoad znodes = new ZnodeLoad(options, addresses, Client.FLUXKEEPER);
        znodes.fill();
        Trial trial = new Trial(
                znodes.load(),
                () -> ResourceUsage.cpuMicros(servers),
                () -> ResourceUsage.cpuMicros(List.of(ProcessHandle.current())));
        out.println("Warming up ...");
        trial.warmUp(options.warmupSeconds);
        Measurement echo = options.noEcho ? rounds(trial) : alternateWithEcho(trial);
        List<Long> peaks = servers.stream()
                .map(server -> ResourceUsage.peakMegabytes(server.pid()))
                .toList();
        String report = znodes.verify();
        if (!report.isEmpty()) {
            out.println("Checked: " + report + ".");
        }
        if (own == null) {
            znodes.clear();
        }
        znodes.close();
        List<String> rows = new ArrayList<>();
        rows.add(Table.row(options, options.workload, trial.measured(), peaks, echo));
        if (echo != null) {
            rows.add(Table.row(options, Workload.ECHO, echo, List.of(), null));
        }
        print(rows);
    }

    private @Nullable Measurement rounds(Trial trial) throws InterruptedException {
        out.println("Measuring ...");
        for (int i = 0; i < options.seconds; i++) {
            trial.round();
        }
        return null;
    }

    /** Alternates workload and echo rounds, so that a temporary slowdown of the machine affects both. */
    private Measurement alternateWithEcho(Trial trial) throws IOException, InterruptedException {
        try (Echo echo = Echo.start(options)) {
            Trial echoTrial = echo.trial();
            echoTrial.warmUp(Math.min(options.warmupSeconds, ECHO_WARMUP_SECONDS_MAX));
            out.println("Measuring, alternating with the echo baseline ...");
            for (int i = 0; i < options.seconds; i++) {
                trial.round();
                echoTrial.round();
            }
            return echoTrial.measured();
        }
    }

    private void print(List<String> rows) {
        out.println();
        out.println(Table.HEADER);
        out.println(Table.ruler());
        rows.forEach(out::println);
        out.println();
        out.println("Operations/s is the median over all rounds. The ratio is the median of each round's throughput");
        out.println(
                "divided by that of the adjacent echo round. This is a closed-loop test: each request is sent when");
        out.println("the previous one completes, so the percentiles understate the latency that independent");
        out.println("callers would see during a pause (coordinated omission).");
    }
}
