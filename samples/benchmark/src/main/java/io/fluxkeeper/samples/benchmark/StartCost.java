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
 * What it costs to start a product's programs.
 *
 * @param serverSeconds mean CPU time of an empty server until shortly after it listens
 * @param serverMegabytes mean peak resident memory of the servers at that time
 * @param commandSeconds median CPU time of one read with the command line, including its launcher
 */
record StartCost(double serverSeconds, double serverMegabytes, double commandSeconds) {
    /** Includes the election and any warm-up that a server runs once it listens. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(4);

    private static final int COMMANDS = 3;
    private static final Duration COMMAND_TIME = Duration.ofMinutes(1);

    /** Java cannot read the CPU time of a process that has exited, so a shell writes it to the file {@code $0}. */
    private static final String TIMED = "TIMEFORMAT='%U %S'; { time \"$@\" 2>&1; } 2> \"$0\"";

    /** @param ensemble must have just started */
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
