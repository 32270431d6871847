package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Launches an ensemble of three peers.
 *
 * @param classPath the class path of the servers
 * @param isZooKeeper true for ZooKeeper, false for Fluxkeeper
 * @param servesZooKeeper whether the servers accept ZooKeeper clients, which Fluxkeeper's first release cannot
 * @param shipped the JVM options that the product's launcher sets
 */
record EnsembleLauncher(
        String classPath, boolean isZooKeeper, boolean servesZooKeeper, Encryption encryption, List<String> shipped) {
    private static final int PEERS = 3;
    private static final Duration READY_TIME = Duration.ofSeconds(60);

    /**
     * A started ensemble.
     *
     * @param certificate the peers' certificate, which is also their CA; null without TLS
     * @param startSeconds see {@link RunningService.Launch}
     */
    record Running(
            List<ChildProcess> peers,
            List<GcLog> pauses,
            List<String> addresses,
            List<String> zooKeeperAddresses,
            @Nullable Path certificate,
            double startSeconds) {
        List<String> addresses(Client client) {
            return client == Client.ZOOKEEPER ? zooKeeperAddresses : addresses;
        }
    }

    Running start(ProcessGroup group, Options options) throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(3 * PEERS);
        List<String> addresses = at(ports.subList(0, PEERS));
        List<String> zooKeeperAddresses = at(ports.subList(2 * PEERS, 3 * PEERS));
        List<ChildProcess> peers = new ArrayList<>();
        List<GcLog> pauses = new ArrayList<>();
        Path certificate = encryption == Encryption.NONE ? null : Certificate.in(group.directory());
        for (int id = 1; id <= PEERS; id++) {
            GcLog log = new GcLog(group.directory().resolve("gc-" + id + ".log"));
            pauses.add(log);
            List<String> jvmOptions = new ArrayList<>(shipped);
            jvmOptions.addAll(List.of("-Xmx" + options.serverHeap, Benchmark.EVENT_LOOPS, log.jvmOption()));
            peers.add(
                    isZooKeeper
                            ? zooKeeper(group, id, ports, jvmOptions)
                            : peer(group, id, ports, jvmOptions, options, certificate));
        }
        if (!isZooKeeper) { // ZooKeeper prints no ready line
            for (ChildProcess peer : peers) {
                peer.awaitReady(READY_TIME);
            }
        }
        double startSeconds = -1;
        if (servesZooKeeper) {
            ServerModes.awaitServing(zooKeeperAddresses, READY_TIME);
            startSeconds = ResourceUsage.cpuMicros(
                            peers.stream().map(ChildProcess::handle).toList())
                    / 1e6
                    / PEERS;
        }
        return new Running(peers, pauses, addresses, zooKeeperAddresses, certificate, startSeconds);
    }

    private static List<String> at(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    private ChildProcess peer(
            ProcessGroup group,
            int id,
            List<Integer> ports,
            List<String> jvmOptions,
            Options options,
            @Nullable Path certificate)
            throws IOException {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < PEERS; i++) {
            members.add((i + 1) + "=127.0.0.1:" + ports.get(PEERS + i) + ":" + ports.get(i));
        }
        Path data = group.directory().resolve("peer-" + id);
        List<String> args = new ArrayList<>(List.of(
                "--id",
                Integer.toString(id),
                "--ensemble",
                String.join(",", members),
                "--data",
                data.toString(),
                "--consensus",
                options.consensus));
        if (servesZooKeeper) {
            args.addAll(List.of("--zookeeper-port", Integer.toString(ports.get(2 * PEERS + id - 1))));
        }
        if (certificate != null) {
            args.addAll(List.of(
                    "--config",
                    configuration(group.directory().resolve("tls.yaml"), certificate)
                            .toString()));
        }
        JavaProgram program = new JavaProgram(classPath, jvmOptions, "io.fluxkeeper.server.Main", args);
        return group.start("peer " + id, program, ": clients at ");
    }

    private static Path configuration(Path file, Path certificate) throws IOException {
        return Files.writeString(file, """
                tls:
                  certificate: %s
                  ca: %s
                  clients: required
                  peers: required
                """.formatted(certificate, certificate));
    }

    /** Starts one of three ZooKeeper servers, configured as in ZooKeeper's manual but without the AdminServer. */
    private ChildProcess zooKeeper(ProcessGroup group, int id, List<Integer> ports, List<String> jvmOptions)
            throws IOException {
        Path data = Files.createDirectories(group.directory().resolve("zookeeper-" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "clientPortAddress=127.0.0.1",
                "clientPort=" + ports.get(2 * PEERS + id - 1),
                "dataDir=" + data));
        for (int i = 0; i < PEERS; i++) {
            lines.add("server." + (i + 1) + "=127.0.0.1:" + ports.get(i) + ":" + ports.get(PEERS + i));
        }
        Path configuration = Files.write(data.resolve("zoo.cfg"), lines);
        JavaProgram program = new JavaProgram(
                classPath,
                jvmOptions,
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                List.of(configuration.toString()));
        return group.start("ZooKeeper server " + id, program, "ready");
    }
}
