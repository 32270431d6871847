package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Connects thousands of ZooKeeper clients to the leader, kills the leader, and measures how long the clients take to
 * resume their sessions.
 */
@Command(
        name = "reconnect",
        sortOptions = false,
        usageHelpAutoWidth = true,
        description =
                "Kills the leader that all clients are connected to, and measures how long they take to reconnect.")
public final class Reconnect extends Experiment {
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

    Reconnect() {}

    public static void main(String[] args) {
        new Reconnect().runAndExit(args);
    }

    @Override
    void check() {
        requireRange("--clients", clients, 1, Herd.CLIENTS_MAX);
    }

    @Override
    void measure(PrintStream out) throws IOException, InterruptedException {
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
