package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.zookeeper.RawZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Real ZooKeeper servers, each with a peer beside it that is configured as the manual says. All are processes. */
final class TakeOverSite implements AutoCloseable {
    static final String READY = "ready to take over";
    static final String COMPLETE = "The take-over is complete";

    enum Port {
        PLAIN,
        SECURE,
        QUORUM,
        ELECTION,
        NATIVE,
        REPORTS
    }

    final List<Integer> ids;
    final List<String> zooKeeperOptions = new ArrayList<>();
    final List<String> peerOptions = new ArrayList<>(List.of("-Dfluxkeeper.skipWarmup=true"));
    String zooKeeperClassPath = Launcher.CLASS_PATH;
    String consensus = "zab";
    String heap = "256m";
    String compiler = "-XX:TieredStopAtLevel=1";

    /** Flags for every start of a peer. */
    final List<Object> peerFlags = new ArrayList<>();

    private final Path directory;
    private final List<Integer> ports;
    private final Map<Integer, ChildProcess> zooKeepers = new HashMap<>();
    private final Map<Integer, ChildProcess> peers = new HashMap<>();
    private int starts;

    TakeOverSite(Path directory, Integer... ids) throws IOException {
        this.directory = directory;
        this.ids = List.of(ids);
        this.ports = TestPorts.take(ids.length * Port.values().length);
        for (int id : ids) {
            Files.writeString(Files.createDirectories(file(id, "data")).resolve("myid"), id + "\n");
            configure(
                    id,
                    "tickTime=2000",
                    "initLimit=30",
                    "syncLimit=15",
                    "maxSessionTimeout=120000",
                    "admin.enableServer=false",
                    "4lw.commands.whitelist=*",
                    "dataDir=" + file(id, "data"),
                    "dataLogDir=" + file(id, "logs"),
                    "clientPort=" + port(Port.PLAIN, id),
                    "clientPortAddress=127.0.0.1");
            for (int other : ids) {
                configure(id, "server." + other + "=" + address(Port.QUORUM, other) + ":" + port(Port.ELECTION, other));
            }
        }
    }

    void configure(int id, String... lines) throws IOException {
        Files.write(file(id, "zoo.cfg"), List.of(lines), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    Path file(int id, String name) {
        return directory.resolve("server-" + id).resolve(name);
    }

    Path fence(int id) {
        return new ZooKeeperFence(file(id, "logs")).file();
    }

    int port(Port kind, int id) {
        return ports.get(kind.ordinal() * ids.size() + ids.indexOf(id));
    }

    String address(Port kind, int id) {
        return "127.0.0.1:" + port(kind, id);
    }

    String addresses(Port kind) {
        return joined(id -> address(kind, id));
    }

    private String joined(Function<Integer, String> part) {
        return ids.stream().map(part).collect(Collectors.joining(","));
    }

    private Launcher java(int id, String name, Object... options) {
        return Launcher.java("-Xmx" + heap, compiler, "-XX:+UseSerialGC", List.of(options))
                .outputTo(file(id, name + "-" + ++starts + ".log"));
    }

    ChildProcess startZooKeeper(int id) {
        zooKeepers.put(
                id,
                java(
                                id,
                                "zookeeper",
                                zooKeeperOptions,
                                "-cp",
                                zooKeeperClassPath,
                                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                                file(id, "zoo.cfg"))
                        .start());
        return zooKeepers.get(id);
    }

    void startZooKeepers() {
        ids.forEach(this::startZooKeeper);
        awaitServing();
    }

    void killZooKeeper(int id) {
        zooKeepers.get(id).kill();
    }

    ChildProcess zooKeeper(int id) {
        return zooKeepers.get(id);
    }

    void emptyZooKeeper(int id) throws IOException {
        for (String files : List.of("data", "logs")) {
            Files.move(file(id, files + "/version-2"), file(id, files + "-" + ++starts));
        }
    }

    void stopZooKeepers() {
        zooKeepers.values().forEach(ChildProcess::terminate);
        zooKeepers.values().forEach(ChildProcess::awaitExit);
    }

    ChildProcess startPeer(int id, String... flags) {
        Path yaml = file(id, "peer.yaml");
        if (Files.notExists(yaml)) {
            assertThatCode(() -> Files.writeString(
                            yaml,
                            ImportTest.importing(
                                    Stream.concat(Stream.of(file(id, "zoo.cfg")), zooKeeperOptions.stream())
                                            .toArray())))
                    .doesNotThrowAnyException();
        }
        String members = ids.size() == 1
                ? "--client=" + address(Port.NATIVE, id)
                : "--ensemble="
                        + joined(each -> each + "=" + address(Port.QUORUM, each) + ":" + port(Port.NATIVE, each));
        peers.put(
                id,
                java(id, "peer", peerOptions)
                        .main(
                                Main.class,
                                "--config",
                                yaml,
                                "--data",
                                file(id, "peer"),
                                members,
                                "--consensus",
                                consensus,
                                "--take-over",
                                file(id, "zoo.cfg"),
                                "--take-over-ports",
                                joined(each -> "" + port(Port.REPORTS, each)),
                                peerFlags,
                                List.of(flags))
                        .start());
        return peer(id);
    }

    void startPeers() {
        ids.forEach(this::startPeer);
        awaitLogs(READY);
    }

    ChildProcess peer(int id) {
        return peers.get(id);
    }

    void awaitLogs(String text) {
        ids.forEach(id -> awaitLog(id, text));
    }

    void awaitLog(int id, String text) {
        await().atMost(SOON)
                .failFast("peer " + id + " has exited; see " + directory, () -> !peer(id).isAlive())
                .untilAsserted(() -> assertThat(peer(id).output()).contains(text));
    }

    /** Returns an empty string if nothing answers. */
    String word(int id, String word) {
        try {
            return RawZooKeeper.word(address(Port.PLAIN, id), word, false);
        } catch (IOException down) {
            return "";
        }
    }

    void awaitServing() {
        await("all servers in " + directory + " serve")
                .atMost(SOON)
                .until(() -> ids.stream().allMatch(id -> word(id, "srvr").contains("Mode: ")));
    }

    void awaitTakeOver() {
        await("all peers in " + directory + " serve")
                .atMost(SOON)
                .until(() -> ids.stream().allMatch(id -> word(id, "srvr").contains("Fluxkeeper")));
    }

    int leader() {
        return await().atMost(SOON)
                .until(
                        () -> ids.stream()
                                .filter(id -> word(id, "srvr").contains("Mode: leader"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Opens a session at the first of these servers, or at any server. */
    ZooKeeper connect(int timeoutMillis, Integer... at) throws IOException {
        ZooKeeper client = new ZooKeeper(
                at.length == 0 ? addresses(Port.PLAIN) : address(Port.PLAIN, at[0]), timeoutMillis, event -> {});
        awaitConnected(client);
        return client;
    }

    static void awaitConnected(ZooKeeper client) {
        await().atMost(SOON)
                .ignoreException(KeeperException.ConnectionLossException.class)
                .until(() -> client.exists("/", false) != null);
    }

    void emptyPeer(int id) throws IOException {
        peer(id).kill();
        Files.move(file(id, "peer"), file(id, "peer-" + ++starts));
    }

    /** Follows the manual's way back. */
    void goBack() throws IOException {
        for (int id : ids) {
            emptyPeer(id);
        }
        for (int id : ids) {
            Files.deleteIfExists(fence(id));
        }
        startZooKeepers();
    }

    @Override
    public void close() {
        peers.values().forEach(ChildProcess::close);
        zooKeepers.values().forEach(ChildProcess::close);
        TestPorts.giveBack(ports);
    }
}
