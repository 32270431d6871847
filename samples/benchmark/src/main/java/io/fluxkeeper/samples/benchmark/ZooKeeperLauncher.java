package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;

/** Launches ZooKeeper, configured as in its manual but without the AdminServer. */
record ZooKeeperLauncher(String classPath, String heap) implements EnsembleLauncher {
    /** A Logback configuration that logs to the console at INFO level, as ZooKeeper's distribution does. */
    private static final String LOGGING = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %level %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """;

    @Override
    public Running start(ProcessGroup group, IntUnaryOperator route) throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(3 * PEERS);
        String logging = "-Dlogback.configurationFile="
                + Files.writeString(group.directory().resolve("logback.xml"), LOGGING);
        List<GcLog> pauses = EnsembleLauncher.gcLogs(group);
        List<ChildProcess> peers = new ArrayList<>();
        List<ServerProbe> probes = new ArrayList<>();
        for (int id = 1; id <= PEERS; id++) {
            JavaProgram program = new JavaProgram(
                    classPath,
                    List.of("-Xmx" + heap, logging, pauses.get(id - 1).jvmOption()),
                    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                    List.of(configuration(group, id, ports, route).toString()));
            peers.add(group.start("ZooKeeper server " + id, program, "ready"));
            probes.add(new ZooKeeperProbe(data(group, id)));
        }
        List<String> addresses = EnsembleLauncher.addresses(ports.subList(2 * PEERS, 3 * PEERS));
        ServerModes.awaitServing(addresses, READY_TIME);
        JavaProgram zkCli = new JavaProgram(
                classPath,
                List.of("-Xmx256m", logging),
                "org.apache.zookeeper.ZooKeeperMain",
                List.of("-server", addresses.get(0), "get", "/"));
        return new Running(peers, pauses, addresses, null, zkCli.builder(), probes);
    }

    private static Path data(ProcessGroup group, int id) {
        return group.directory().resolve("zookeeper-" + id);
    }

    private static Path configuration(ProcessGroup group, int id, List<Integer> ports, IntUnaryOperator route)
            throws IOException {
        Path data = Files.createDirectories(data(group, id));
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
            lines.add("server." + (i + 1) + "=127.0.0.1:" + EnsembleLauncher.dialled(id, i + 1, ports.get(i), route)
                    + ":" + ports.get(PEERS + i));
        }
        return Files.write(data.resolve("zoo.cfg"), lines);
    }
}
