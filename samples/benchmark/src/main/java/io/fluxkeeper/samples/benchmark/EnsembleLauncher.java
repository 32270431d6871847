package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Launches three servers of one product on free ports of 127.0.0.1. */
interface EnsembleLauncher {
    int PEERS = 3;
    Duration READY_TIME = Duration.ofSeconds(60);

    /**
     * A started ensemble.
     *
     * @param pauses the GC log of each server; empty if the servers are not JVMs
     * @param addresses where the load generator connects
     * @param tokenFile the file with the load generator's token; null without a secret
     * @param command a command that reads one key with the product's command-line client
     * @param probes one for each server; may be empty unless the launcher is {@link EnsembleLauncher#observed}
     */
    record Running(
            List<ChildProcess> peers,
            List<GcLog> pauses,
            List<String> addresses,
            @Nullable Path tokenFile,
            ProcessBuilder command,
            List<ServerProbe> probes) {
        List<ProcessHandle> handles() {
            return peers.stream().map(ChildProcess::handle).toList();
        }
    }

    /**
     * Returns a launcher whose servers have probes.
     *
     * @param scrubInterval the pause before each scrubber pass; null for the product's default
     */
    default EnsembleLauncher observed(@Nullable Duration scrubInterval) {
        return this;
    }

    /** Starts the servers, and waits until they listen. */
    default Running start(ProcessGroup group) throws IOException, InterruptedException {
        return start(group, port -> port);
    }

    /** @param route maps a port on which a server listens for its peers to the port that those peers dial */
    Running start(ProcessGroup group, IntUnaryOperator route) throws IOException, InterruptedException;

    /** The port that server {@code self} is configured with for a port of server {@code owner}. */
    static int dialled(int self, int owner, int port, IntUnaryOperator route) {
        return self == owner ? port : route.applyAsInt(port);
    }

    static List<String> addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    static List<GcLog> gcLogs(ProcessGroup group) {
        return IntStream.rangeClosed(1, PEERS)
                .mapToObj(id -> new GcLog(group.directory().resolve("gc-" + id + ".log")))
                .toList();
    }
}
