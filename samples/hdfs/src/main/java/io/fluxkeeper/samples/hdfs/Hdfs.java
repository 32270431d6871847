package io.fluxkeeper.samples.hdfs;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A local HDFS cluster of separate processes: two NameNodes, a failover controller for each, and a DataNode. */
final class Hdfs implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String NAME_NODE = "org.apache.hadoop.hdfs.server.namenode.NameNode";
    private static final String CONTROLLER = "org.apache.hadoop.hdfs.tools.DFSZKFailoverController";
    private static final String DATA_NODE = "org.apache.hadoop.hdfs.server.datanode.DataNode";
    private static final String SHELL = "org.apache.hadoop.fs.FsShell";

    private final ProcessGroup group = new ProcessGroup("fluxkeeper-hdfs");
    private final String classPath;
    private final Map<String, ChildProcess> nameNodes = new HashMap<>();
    private final Map<String, ChildProcess> controllers = new HashMap<>();

    private Hdfs(Path jars, String zooKeeper) throws IOException {
        Path configuration = group.directory().resolve("conf");
        Settings.write(configuration, group.directory(), zooKeeper);
        classPath = configuration + File.pathSeparator + JavaProgram.jarsOf(jars);
    }

    /** Formats a new file system as the HDFS manual describes, and waits until it is available. */
    static Hdfs start(Path jars, String zooKeeper) throws IOException, InterruptedException {
        Hdfs hdfs = new Hdfs(jars, zooKeeper);
        try {
            hdfs.startAll();
            return hdfs;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            hdfs.close();
            throw failed;
        }
    }

    private void startAll() throws IOException, InterruptedException {
        String first = Settings.NAME_NODES.get(0);
        String second = Settings.NAME_NODES.get(1);
        run("formatting", NAME_NODE, as(first, "-format", "-nonInteractive"));
        run("preparing the election", CONTROLLER, as(first, "-formatZK", "-nonInteractive"));
        startNameNode(first).awaitReady(TIMEOUT);
        run("copying to the standby", NAME_NODE, as(second, "-bootstrapStandby", "-nonInteractive"));
        ChildProcess standby = startNameNode(second);
        ChildProcess dataNode = group.start("the DataNode", program(DATA_NODE, List.of()), "successfully registered");
        standby.awaitReady(TIMEOUT);
        for (String nameNode : Settings.NAME_NODES) {
            controllers.put(
                    nameNode,
                    group.start(
                            "the controller of " + nameNode,
                            program(CONTROLLER, as(nameNode)),
                            "Entering state SERVICE_HEALTHY"));
        }
        for (ChildProcess controller : controllers.values()) {
            controller.awaitReady(TIMEOUT);
        }
        dataNode.awaitReady(TIMEOUT);
    }

    private ChildProcess startNameNode(String id) throws IOException {
        ChildProcess nameNode = group.start("NameNode " + id, program(NAME_NODE, as(id)), "NameNode RPC up at");
        nameNodes.put(id, nameNode);
        return nameNode;
    }

    /** Prepends the NameNode's id to the arguments. HDFS cannot infer the id, since both NameNodes share a host. */
    private static List<String> as(String nameNode, String... args) {
        List<String> all = new ArrayList<>(List.of("-D", "dfs.ha.namenode.id=" + nameNode));
        all.addAll(List.of(args));
        return all;
    }

    private JavaProgram program(String mainClass, List<String> args) {
        // Processes that live for a minute start faster without the optimising compiler.
        return new JavaProgram(
                classPath, List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), mainClass, args);
    }

    private void run(String what, String mainClass, List<String> args) throws IOException, InterruptedException {
        group.run(what, program(mainClass, args), TIMEOUT);
    }

    /** Runs {@code hdfs dfs} with these arguments. */
    void shell(String... args) throws IOException, InterruptedException {
        run("hdfs dfs " + String.join(" ", args), SHELL, List.of(args));
    }

    /** Kills a NameNode and its failover controller, as {@code kill -9} does, to simulate the loss of their host. */
    void kill(String nameNode) throws InterruptedException {
        of(controllers, nameNode).kill();
        of(nameNodes, nameNode).kill();
    }

    private static ChildProcess of(Map<String, ChildProcess> processes, String nameNode) {
        ChildProcess process = processes.get(nameNode);
        if (process == null) {
            throw new IllegalArgumentException("there is no NameNode " + nameNode);
        }
        return process;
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
