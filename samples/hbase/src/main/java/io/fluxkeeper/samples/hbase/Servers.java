package io.fluxkeeper.samples.hbase;

import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import io.fluxkeeper.samples.systems.SiteFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A local HBase cluster: a master and two region servers, each in a separate process, using the local file system. */
final class Servers implements AutoCloseable {
    static final int REGION_SERVERS = 2;
    /** The regions of a dead region server are reassigned after this timeout. */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);
    /** The parent of all of HBase's znodes. */
    static final String ROOT = "/hbase";

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final String ADDRESS = "127.0.0.1";
    private static final String MASTER = "org.apache.hadoop.hbase.master.HMaster";
    private static final String REGION_SERVER = "org.apache.hadoop.hbase.regionserver.HRegionServer";

    private final ProcessGroup group = new ProcessGroup("fluxkeeper-hbase");
    private final Map<Integer, ChildProcess> regionServers = new LinkedHashMap<>();
    private final String classPath;

    private Servers(Path jars, String zooKeeper) throws IOException {
        Path configuration = Files.createDirectory(group.directory().resolve("conf"));
        SiteFile.write(configuration.resolve("hbase-site.xml"), settings(zooKeeper));
        try (InputStream logging = Servers.class.getResourceAsStream("/log4j.properties")) {
            Files.copy(Objects.requireNonNull(logging), configuration.resolve("log4j.properties"));
        }
        classPath = configuration + File.pathSeparator + JavaProgram.jarsOf(jars);
    }

    /**
     * Starts the servers and waits until a table can be created.
     *
     * @param jars the directory with HBase's jars
     */
    static Servers start(Path jars, String zooKeeper) throws IOException, InterruptedException {
        Servers servers = new Servers(jars, zooKeeper);
        try {
            servers.startAll();
            return servers;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            servers.close();
            throw failed;
        }
    }

    private void startAll() throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(1 + REGION_SERVERS);
        ChildProcess master = group.start(
                "the master",
                program(MASTER, "-D", "hbase.master.port=" + ports.get(0), "start"),
                "Master has completed initialization");
        for (int port : ports.subList(1, ports.size())) {
            JavaProgram program = program(REGION_SERVER, "-D", "hbase.regionserver.port=" + port, "start");
            regionServers.put(port, group.start("region server " + port, program, "Serving as "));
        }
        master.awaitReady(TIMEOUT);
        for (ChildProcess regionServer : regionServers.values()) {
            regionServer.awaitReady(TIMEOUT);
        }
    }

    private Map<String, Object> settings(String zooKeeper) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("hbase.zookeeper.quorum", zooKeeper);
        settings.put("zookeeper.znode.parent", ROOT);
        settings.put("zookeeper.session.timeout", SESSION_TIMEOUT.toMillis());
        settings.put("hbase.cluster.distributed", true);
        settings.put("hbase.rootdir", group.directory().resolve("data").toUri());
        settings.put("hbase.tmp.dir", group.directory().resolve("temporary"));
        // The default, checksummed file system buffers the latest writes, which a killed region server would lose.
        settings.put("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
        for (String role : List.of("master", "regionserver")) {
            settings.put("hbase." + role + ".hostname", ADDRESS);
            settings.put("hbase." + role + ".ipc.address", ADDRESS);
            // Disable the web UI.
            settings.put("hbase." + role + ".info.port", -1);
        }
        settings.put("hbase.master.wait.on.regionservers.mintostart", REGION_SERVERS);
        return settings;
    }

    private JavaProgram program(String mainClass, String... args) {
        // HBase needs access to JDK internals. Short-lived processes start faster without the optimising compiler.
        List<String> options = Stream.concat(
                        Stream.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        Stream.of("java.lang", "java.lang.reflect", "java.nio", "java.util", "sun.nio.ch")
                                .map(name -> "--add-opens=java.base/" + name + "=ALL-UNNAMED"))
                .toList();
        return new JavaProgram(classPath, options, mainClass, List.of(args));
    }

    /** The ports of the region servers, which also serve as their ids in this sample. */
    List<Integer> regionServers() {
        return new ArrayList<>(regionServers.keySet());
    }

    /** Kills a region server, as {@code kill -9} does. */
    void killRegionServer(int port) throws InterruptedException {
        ChildProcess regionServer = regionServers.get(port);
        if (regionServer == null) {
            throw new IllegalArgumentException("there is no region server at port " + port);
        }
        regionServer.kill();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        group.close();
    }
}
