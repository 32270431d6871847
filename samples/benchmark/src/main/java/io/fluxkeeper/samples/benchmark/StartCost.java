package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The CPU time and memory that a product needs to start its server and its command-line client.
 *
 * @param serverSeconds the mean CPU time of a server without data, measured shortly after it starts listening
 * @param serverMegabytes the mean peak resident memory of the servers, measured at the same moment
 * @param commandSeconds the median CPU time of one read with the command-line client, including its launcher
 */
record StartCost(double serverSeconds, double serverMegabytes, double commandSeconds) {
    /**
     * How long to wait before measuring, so that the startup cost includes the leader election and any server warm-up.
     */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(4);

    private static final int COMMANDS = 3;
    private static final Duration COMMAND_TIME = Duration.ofMinutes(1);

    /**
     * A bash script that runs a command and writes its CPU time to the file named by {@code $0}. Java cannot read the
     * CPU time of a process that has exited.
     */
    private static final String TIMED = "TIMEFORMAT='%U %S'; { time \"$@\" 2>&1; } 2> \"$0\"";

    /** Measures the startup cost of an ensemble, which must have just started. */
    static StartCost measure(EnsembleLauncher.Running ensemble, ProcessGroup group)
            throws IOException, InterruptedException {
        Thread.sleep(SETTLE_TIME.toMillis());
        List<ProcessHandle> servers = ensemble.handles();
        double seconds = ResourceUsage.cpuMicros(servers) / 1e6 / servers.size();
        double megabytes = servers.stream()
                .mapToLong(server -> ResourceUsage.peakMegabytes(server.pid()))
                .average()
                .orElseThrow();
        List<Double> commands = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            commands.add(cpuSeconds(ensemble.command(), group));
        }
        return new StartCost(seconds, megabytes, Statistics.median(commands));
    }

    private static double cpuSeconds(ProcessBuilder command, ProcessGroup group)
            throws IOException, InterruptedException {
        Path times = group.directory().resolve("times");
        ProcessBuilder timed = new ProcessBuilder("bash", "-c", TIMED, times.toString());
        timed.command().addAll(command.command());
        timed.environment().putAll(command.environment());
        group.run("the command line", timed, COMMAND_TIME);
        return Stream.of(Files.readString(times).strip().replace(',', '.').split(" "))
                .mapToDouble(Double::parseDouble)
                .sum();
    }
}
