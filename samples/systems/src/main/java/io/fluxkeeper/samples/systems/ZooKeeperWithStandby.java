package io.fluxkeeper.samples.systems;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Three ZooKeeper servers, each with a Fluxkeeper peer beside it that waits to take over. */
public final class ZooKeeperWithStandby implements AutoCloseable {
    /** The argument with which a sample shows a take-over. */
    public static final String FLAG = "--take-over";

    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Kafka's default. The samples ask for less, to show a fail-over quickly. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(18);

    private enum Port {
        CLIENT,
        QUORUM,
        ELECTION,
        NATIVE,
        REPORTS
    }

    private final Story story;
    private final ProcessGroup group = new ProcessGroup("fluxkeeper-take-over");
    private final List<Integer> ports = Ports.free(IDS.size() * Port.values().length);
    private final List<ChildProcess> zooKeepers = new ArrayList<>();
    private final List<ChildProcess> peers = new ArrayList<>();

    /** @param systemJars the jars of the sample's system, beside which ZooKeeper's are found */
    public ZooKeeperWithStandby(Story story, Path systemJars) throws IOException, InterruptedException {
        this.story = story;
        story.say("Starting three ZooKeeper servers, and a peer with --take-over beside each ...");
        String jars = JavaProgram.jarsOf(
                systemJars.resolve("../../../zookeeper/target/jars").normalize());
        Path quiet = Files.writeString(
                group.directory().resolve("logback.xml"), "<configuration><root level=\"OFF\"/></configuration>");
        List<String> options = new ArrayList<>(Peers.JVM_OPTIONS);
        options.add("-Dlogback.configurationFile=" + quiet);
        for (int id : IDS) {
            String zooCfg = writeZooCfg(id).toString();
            zooKeepers.add(group.start(
                    "ZooKeeper " + id,
                    new JavaProgram(
                            jars, options, "org.apache.zookeeper.server.quorum.QuorumPeerMain", List.of(zooCfg)),
                    ""));
            List<String> flags = List.of(
                    "--id=" + id,
                    "--ensemble="
                            + joined(each -> each + "=" + address(Port.QUORUM, each) + ":" + port(Port.NATIVE, each)),
                    "--zookeeper-port=" + port(Port.CLIENT, id),
                    "--data=" + group.directory().resolve("peer-" + id),
                    "--take-over=" + zooCfg,
                    "--take-over-ports=" + joined(each -> Integer.toString(port(Port.REPORTS, each))));
            peers.add(group.start(
                    "peer " + id,
                    JavaProgram.ofOwnClassPath(Peers.JVM_OPTIONS, "io.fluxkeeper.server.Main", flags),
                    "ready to take over"));
        }
        for (ChildProcess peer : peers) {
            peer.awaitReady(TIMEOUT);
        }
        Story.await("ZooKeeper serves", TIMEOUT, () -> word("srvr").contains("Mode: "));
    }

    private Path writeZooCfg(int id) throws IOException {
        Path data = Files.createDirectories(group.directory().resolve("zookeeper-" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "minSessionTimeout=" + SESSION_TIMEOUT.toMillis(),
                "admin.enableServer=false",
                "4lw.commands.whitelist=dump,mntr",
                "clientPortAddress=127.0.0.1",
                "clientPort=" + port(Port.CLIENT, id),
                "dataDir=" + data));
        IDS.forEach(each ->
                lines.add("server." + each + "=" + address(Port.QUORUM, each) + ":" + port(Port.ELECTION, each)));
        return Files.write(data.resolve("zoo.cfg"), lines);
    }

    public String connectString() {
        return joined(id -> address(Port.CLIENT, id));
    }

    /** Waits for this many ephemeral znodes, stops ZooKeeper, and checks that they keep their sessions. */
    public void takeOver(int ephemerals) throws IOException, InterruptedException {
        Story.await(
                "there are " + ephemerals + " ephemeral znodes",
                TIMEOUT,
                () -> ownersInZooKeeper().size() >= ephemerals);
        Map<String, Long> before = ownersInZooKeeper();
        story.say("Stopping ZooKeeper ...");
        zooKeepers.forEach(ChildProcess::terminate);
        awaitFluxkeeper();
        story.say("Fluxkeeper serves. Waiting until a lost session would have expired ...");
        Thread.sleep(SESSION_TIMEOUT.plus(Peers.ELECTION_TIME).toMillis());
        Map<String, Long> after = new TreeMap<>();
        FluxkeeperClient client = Peers.value(
                FluxkeeperClient.builder().addresses(address(Port.NATIVE, 1)).connect());
        Subtree.read(client, "/")
                .ephemerals()
                .forEach((path, kept) -> after.put(path, kept.session().value()));
        client.close().block(TIMEOUT);
        Story.check(after.equals(before), "sessions were lost: before %s, now %s", before, after);
        story.say("These ephemeral znodes have kept their sessions: %s", after.keySet());
    }

    private void awaitFluxkeeper() throws InterruptedException {
        try {
            Story.await("Fluxkeeper serves", TIMEOUT, () -> word("srvr").contains("Fluxkeeper"));
        } catch (IllegalStateException late) {
            peers.forEach(peer ->
                    story.detail("A peer %s: %s", peer.isAlive() ? "is running" : "has exited", peer.lastWords()));
            throw late;
        }
    }

    private Map<String, Long> ownersInZooKeeper() throws IOException {
        Map<String, Long> owners = new TreeMap<>();
        long session = 0;
        for (String line : word("dump").lines().toList()) {
            if (line.matches("0x\\w+:")) {
                session = Long.decode(line.replace(":", ""));
            } else if (line.startsWith("\t/")) {
                owners.put(line.strip(), session);
            }
        }
        return owners;
    }

    private String word(String word) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(Port.CLIENT, 1))) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private int port(Port kind, int id) {
        return ports.get(kind.ordinal() * IDS.size() + id - 1);
    }

    private String address(Port kind, int id) {
        return "127.0.0.1:" + port(kind, id);
    }

    private static String joined(Function<Integer, String> part) {
        return IDS.stream().map(part).collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        group.close();
    }
}
