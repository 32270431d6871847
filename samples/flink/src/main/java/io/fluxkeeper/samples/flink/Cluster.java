package io.fluxkeeper.samples.flink;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A local Flink cluster of four processes: an active JobManager, a standby JobManager and two TaskManagers. */
final class Cluster implements AutoCloseable {
    static final int TASK_MANAGERS = 2;
    /** The standby takes over from a dead JobManager after this timeout. */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);
    /** The parent of all of Flink's znodes. */
    static final String ROOT = "/flink";

    private static final int JOB_MANAGERS = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String JOB_MANAGER = "org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint";
    private static final String TASK_MANAGER = "org.apache.flink.runtime.taskexecutor.TaskManagerRunner";
    private static final String COMMAND_LINE = "org.apache.flink.client.cli.CliFrontend";

    private final ProcessGroup group = new ProcessGroup("fluxkeeper-flink");
    private final List<Integer> restPorts = Ports.free(JOB_MANAGERS);
    private final List<ChildProcess> jobManagers = new ArrayList<>();
    private final Path configuration = Files.createDirectory(group.directory().resolve("conf"));
    private final String classPath;

    private Cluster(Path jars, String zooKeeper) throws IOException {
        classPath = JavaProgram.jarsOf(jars);
        Files.writeString(
                configuration.resolve("config.yaml"),
                settings(zooKeeper).entrySet().stream()
                        .map(setting -> setting.getKey() + ": " + setting.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    /** Starts the cluster and waits until it accepts jobs. */
    static Cluster start(Path jars, String zooKeeper) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(jars, zooKeeper);
        try {
            cluster.startAll();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private void startAll() throws IOException, InterruptedException {
        for (int id = 1; id <= JOB_MANAGERS; id++) {
            JavaProgram program = program(
                    JOB_MANAGER, "--configDir", configuration.toString(), "-D", "rest.port=" + restPorts.get(id - 1));
            jobManagers.add(group.start("JobManager " + id, program, "Rest endpoint listening at"));
        }
        List<ChildProcess> taskManagers = new ArrayList<>();
        for (int id = 1; id <= TASK_MANAGERS; id++) {
            JavaProgram program = program(TASK_MANAGER, "--configDir", configuration.toString());
            taskManagers.add(group.start("TaskManager " + id, program, "Successful registration at resource manager"));
        }
        for (ChildProcess jobManager : jobManagers) {
            jobManager.awaitReady(TIMEOUT);
        }
        for (ChildProcess taskManager : taskManagers) {
            taskManager.awaitReady(TIMEOUT);
        }
    }

    private Map<String, Object> settings(String zooKeeper) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("high-availability.type", "zookeeper");
        settings.put("high-availability.zookeeper.quorum", zooKeeper);
        settings.put("high-availability.zookeeper.path.root", ROOT);
        settings.put(
                "high-availability.storageDir", group.directory().resolve("ha").toUri());
        settings.put("high-availability.zookeeper.client.session-timeout", SESSION_TIMEOUT.toMillis() + "ms");
        // Do not restart jobs when the client reconnects to another peer.
        settings.put("high-availability.zookeeper.client.tolerate-suspended-connections", true);
        settings.put("execution.checkpointing.interval", "1s");
        settings.put(
                "execution.checkpointing.dir",
                group.directory().resolve("checkpoints").toUri());
        settings.put("parallelism.default", TASK_MANAGERS);
        for (String host : List.of(
                "jobmanager.bind-host",
                "taskmanager.bind-host",
                "taskmanager.host",
                "jobmanager.rpc.address",
                "rest.address",
                "rest.bind-address")) {
            settings.put(host, "127.0.0.1");
        }
        // TaskManager resources, which Flink's start script would normally compute.
        settings.put("taskmanager.numberOfTaskSlots", 1);
        settings.put("taskmanager.cpu.cores", 1.0);
        Map<String, Integer> megabytes = Map.of(
                "framework.heap.size", 64,
                "framework.off-heap.size", 64,
                "task.heap.size", 64,
                "task.off-heap.size", 0,
                "managed.size", 16,
                "network.min", 32,
                "network.max", 32,
                "jvm-metaspace.size", 128,
                "jvm-overhead.min", 64,
                "jvm-overhead.max", 64);
        megabytes.forEach((part, size) -> settings.put("taskmanager.memory." + part, size + "m"));
        return settings;
    }

    private JavaProgram program(String mainClass, String... args) {
        // Flink needs access to JDK internals. Short-lived processes start faster without the optimising compiler.
        List<String> options = Stream.concat(
                        Stream.of("-Xmx320m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        Stream.of("lang", "lang.reflect", "net", "nio", "text", "time", "util", "util.concurrent")
                                .map(name -> "--add-opens=java.base/java." + name + "=ALL-UNNAMED"))
                .toList();
        return new JavaProgram(classPath, options, mainClass, Arrays.asList(args))
                .withEnvironment(Map.of("FLINK_CONF_DIR", configuration.toString()));
    }

    /** Submits a job, as {@code flink run --detached} does. */
    void submit(Path jar, Class<?> job, String... args) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("run", "--detached", "--class", job.getName(), jar.toString()));
        all.addAll(List.of(args));
        group.run("flink run", program(COMMAND_LINE, all.toArray(String[]::new)), TIMEOUT);
    }

    /** The REST address of each JobManager, ordered by id. */
    List<String> restAddresses() {
        return restPorts.stream().map(port -> "http://127.0.0.1:" + port).toList();
    }

    /**
     * Kills a JobManager, as {@code kill -9} does.
     *
     * @param id the JobManager's number, starting at 1
     */
    void killJobManager(int id) throws InterruptedException {
        jobManagers.get(id - 1).kill();
    }

    /** The temporary directory for this sample's files. */
    Path directory() {
        return group.directory();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        group.close();
    }
}
