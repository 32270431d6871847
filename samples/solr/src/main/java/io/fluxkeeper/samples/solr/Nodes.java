package io.fluxkeeper.samples.solr;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Local SolrCloud nodes, each in a separate process. */
final class Nodes implements AutoCloseable {
    static final int COUNT = 2;
    /** The remaining nodes take over from a dead node after this timeout. */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    /** The main class that Solr's start script also runs. */
    private static final String JETTY = "org.eclipse.jetty.xml.XmlConfiguration";

    private static final String COMMAND_LINE = "org.apache.solr.cli.SolrCLI";
    /** The files of the configset, which has the same name as its collection. */
    private static final List<String> CONFIGURATION = List.of("solrconfig.xml", "schema.xml");

    private final ProcessGroup group = new ProcessGroup("fluxkeeper-solr");
    private final List<ChildProcess> nodes = new ArrayList<>();
    private final List<Integer> ports = Ports.free(COUNT);
    private final String classPath;
    private final String zooKeeper;

    private Nodes(Path jars, String zooKeeper) throws IOException {
        classPath = JavaProgram.jarsOf(jars);
        this.zooKeeper = zooKeeper;
    }

    /**
     * Starts nodes 1 to {@link #COUNT} and waits until they are ready.
     *
     * @param jars the directory with Solr's jars
     * @param zooKeeper the connect string, including the chroot path for Solr's metadata
     */
    static Nodes start(Path jars, String zooKeeper) throws IOException, InterruptedException {
        Nodes nodes = new Nodes(jars, zooKeeper);
        try {
            for (int id = 1; id <= COUNT; id++) {
                nodes.startOne(id);
            }
            for (ChildProcess node : nodes.nodes) {
                node.awaitReady(TIMEOUT);
            }
            return nodes;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            nodes.close();
            throw failed;
        }
    }

    private void startOne(int id) throws IOException {
        Path directory = group.directory().resolve("node-" + id);
        Path jetty = copy("jetty.xml", directory);
        copy("webapp/WEB-INF/web.xml", directory);
        copy("home/solr.xml", directory);
        JavaProgram node = program(
                JETTY,
                List.of(
                        "-Djetty.port=" + ports.get(id - 1),
                        "-Dsolr.webapp=" + directory.resolve("webapp"),
                        "-Dsolr.solr.home=" + directory.resolve("home"),
                        "-DzkHost=" + zooKeeper,
                        "-DcreateZkChroot=true",
                        "-DzkClientTimeout=" + SESSION_TIMEOUT.toMillis()),
                jetty.toString());
        nodes.add(group.start("node " + id, node, "Started Server@"));
    }

    private JavaProgram program(String mainClass, List<String> properties, String... args) {
        // Processes that live for a minute start faster without the optimising compiler.
        List<String> options = new ArrayList<>(
                List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dlog4j2.level=INFO"));
        options.add("-Dsolr.install.dir=" + group.directory());
        options.add("-Dsolr.log.dir=" + group.directory());
        options.addAll(properties);
        return new JavaProgram(classPath, options, mainClass, Arrays.asList(args));
    }

    private static Path copy(String name, Path directory) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        try (InputStream content = Nodes.class.getResourceAsStream("/node/" + name)) {
            Files.copy(Objects.requireNonNull(content), file);
        }
        return file;
    }

    /** Creates a collection with this sample's configset, as {@code solr create} does. */
    void create(String collection, int shards, int replicas) throws IOException, InterruptedException {
        for (String file : CONFIGURATION) {
            copy(collection + "/" + file, group.directory());
        }
        JavaProgram create = program(
                COMMAND_LINE,
                List.of(),
                "create",
                "--name",
                collection,
                "--conf-dir",
                group.directory().resolve(collection).toString(),
                "--shards",
                Integer.toString(shards),
                "--replication-factor",
                Integer.toString(replicas),
                "--zk-host",
                zooKeeper);
        group.run("solr create", create, TIMEOUT);
    }

    /** The HTTP base URL of each node, ordered by id. */
    List<String> addresses() {
        return ports.stream().map(port -> "http://127.0.0.1:" + port + "/solr").toList();
    }

    /**
     * Whether the text contains Solr's name for this node.
     *
     * @param id the node's number, starting at 1
     */
    boolean isNamed(int id, String text) {
        return text.contains("127.0.0.1:" + ports.get(id - 1) + "_solr");
    }

    /** Kills a node, as {@code kill -9} does. */
    void kill(int id) throws InterruptedException {
        nodes.get(id - 1).kill();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        group.close();
    }
}
