package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Connects thousands of ZooKeeper clients to the leader, kills the leader, and measures how long the clients take to
 * resume their sessions. Exit codes: 0 all sessions resumed, 1 failure, 2 usage error.
 */
@Command(
        name = "reconnect",
        sortOptions = false,
        usageHelpAutoWidth = true,
        description =
                "Kills the leader that all clients are connected to, and measures how long they take to reconnect.")
public final class Reconnect {
    private static final Duration OPEN_TIME = Duration.ofSeconds(100);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(60);

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of client sessions, 1 to 25000. Default: 10000")
    private int clients = 10_000;

    @Option(
            names = "--server-heap",
            paramLabel = "SIZE",
            description = "Maximum heap size (-Xmx) of each peer. Default: 512m")
    private String serverHeap = "512m";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    private boolean help;

    private final PrintStream out;

    private Reconnect(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.exit(run(args, out, System.err));
    }

    /** Runs the measurement and returns the exit code. */
    static int run(String[] args, PrintStream out, PrintStream err) {
        Reconnect reconnect = new Reconnect(out);
        CommandLine commandLine = new CommandLine(reconnect);
        try {
            commandLine.parseArgs(args);
            if (reconnect.help) {
                commandLine.usage(out);
                return 0;
            }
            if (reconnect.clients < 1 || reconnect.clients > Herd.CLIENTS_MAX) {
                throw new ParameterException(
                        commandLine, "--clients must be 1 to " + Herd.CLIENTS_MAX + ", not " + reconnect.clients);
            }
        } catch (ParameterException wrong) {
            err.println("reconnect: " + wrong.getMessage() + " (--help lists all options)");
            return 2;
        }
        try {
            reconnect.measure();
            return 0;
        } catch (IOException | RuntimeException failed) {
            err.println("reconnect: failed: " + failed.getMessage());
            return 1;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private void measure() throws IOException, InterruptedException {
        Path configuration = Files.createTempFile("fluxkeeper-reconnect", ".yaml");
        Files.writeString(configuration, "limits:\n  connectionsMax: 0\n  connectionsPerAddressMax: 0\n");
        try (ProcessGroup group = new ProcessGroup("fluxkeeper-reconnect")) {
            EnsembleLauncher.Running ensemble = new FluxkeeperLauncher(
                            Installation.of(Build.own(), group),
                            Client.ZOOKEEPER,
                            Encryption.NONE,
                            serverHeap,
                            List.of("--config", configuration.toString()))
                    .start(group);
            List<String> addresses = ensemble.addresses();
            int leader = ServerModes.awaitLeader(addresses, RECONNECT_TIMEOUT);
            try (Herd herd = new Herd(addresses, leader, clients)) {
                long begin = System.nanoTime();
                herd.awaitAll(OPEN_TIME);
                out.printf(
                        Locale.ROOT,
                        "%,d sessions opened at peer %d in %.1f s%n",
                        clients,
                        leader + 1,
                        (System.nanoTime() - begin) / 1e9);
                herd.leave(leader);
                long killNanos = System.nanoTime();
                ensemble.peers().get(leader).kill();
                List<Long> back = herd.awaitAll(RECONNECT_TIMEOUT);
                out.printf(
                        Locale.ROOT,
                        "Killed the leader. Clients resumed their sessions and got a response:"
                                + " 50 %% after %.2f s, 99 %% after"
                                + " %.2f s, all after %.2f s; %,d connection attempts%n",
                        seconds(back.get(back.size() / 2) - killNanos),
                        seconds(back.get(back.size() * 99 / 100) - killNanos),
                        seconds(back.get(back.size() - 1) - killNanos),
                        herd.tries());
            }
        } finally {
            Files.delete(configuration);
        }
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }
}
