package io.fluxkeeper.server.takeover;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.TcpClientTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import reactor.core.publisher.Mono;

/** ZooKeeper's files and {@link FakeZooKeeper} ports, with peers that stand by in this JVM. The last server leads. */
final class FakeSite implements AutoCloseable {
    static final long ZXID = 0x1_0000_0010L;

    final List<Integer> ids;
    final ExecutorService threads = Executors.newCachedThreadPool();

    private final Path directory;
    private final List<Integer> ports;
    private final Map<Integer, FakeZooKeeper> servers = new HashMap<>();
    private final Map<Integer, ConfigText> texts = new HashMap<>();
    private final Map<Integer, Thread> peers = new ConcurrentHashMap<>();
    private final List<TakeOver> takeOvers = new ArrayList<>();

    FakeSite(Path directory, int size) throws IOException {
        this.directory = directory;
        this.ids = IntStream.rangeClosed(1, size).boxed().toList();
        this.ports = TestPorts.take(4 * size);
        for (int id : ids) {
            Files.createDirectories(files(id));
            Files.writeString(dataDir(id).resolve("myid"), id + "\n");
            write(id, ZXID, new DataTree(), Map.of());
            List<String> lines = new ArrayList<>(
                    List.of("dataDir=" + dataDir(id), "clientPortAddress=127.0.0.1", "clientPort=" + clientPort(id)));
            ids.forEach(each -> lines.add("server." + each + "=127.0.0.1:" + port(1, each) + ":1"));
            Files.write(zooCfg(id), lines);
            String ensemble = ids.stream()
                    .map(each -> each + "=127.0.0.1:" + port(1, each) + ":" + port(2, each))
                    .collect(Collectors.joining(","));
            texts.put(
                    id,
                    new ConfigText()
                            .set(ConfigKey.ID, Integer.toString(id))
                            .set(ConfigKey.ENSEMBLE, ensemble)
                            .set(ConfigKey.DATA, directory.resolve("peer-" + id).toString())
                            .set(ConfigKey.ZOOKEEPER_PORT, Integer.toString(clientPort(id))));
            servers.put(
                    id,
                    new FakeZooKeeper(clientPort(id), size == 1 ? "standalone" : id == size ? "leader" : "follower"));
        }
    }

    private int port(int kind, int id) {
        return ports.get(kind * ids.size() + id - 1);
    }

    int clientPort(int id) {
        return port(0, id);
    }

    List<Integer> reportPorts() {
        return ids.stream().map(id -> port(3, id)).toList();
    }

    Path zooCfg(int id) {
        return directory.resolve("zoo-" + id + ".cfg");
    }

    Path dataDir(int id) {
        return directory.resolve("server-" + id);
    }

    Path files(int id) {
        return dataDir(id).resolve("version-2");
    }

    ZooKeeperFence fence(int id) {
        return new ZooKeeperFence(dataDir(id));
    }

    FakeZooKeeper server(int id) {
        return servers.get(id);
    }

    ConfigText text(int id) {
        return texts.get(id);
    }

    void write(int id, long zxid, DataTree tree, Map<Long, Integer> sessions) throws IOException {
        Path unfinished = dataDir(id).resolve("unfinished");
        new FileSnap(files(id).toFile()).serialize(tree, sessions, unfinished.toFile(), false);
        Files.move(unfinished, files(id).resolve("snapshot." + Long.toHexString(zxid)));
    }

    TakeOver takeOver(int id) {
        takeOvers.add(new TakeOver(zooCfg(id), reportPorts()));
        return takeOvers.get(takeOvers.size() - 1);
    }

    Future<ServerConfig> standBy(int id, TakeOver takeOver) {
        return threads.submit(() -> {
            peers.put(id, Thread.currentThread());
            try {
                return takeOver.await(ServerConfig.of(text(id)), text(id), () -> {});
            } finally {
                peers.remove(id);
            }
        });
    }

    /** Ends a peer that stands by. */
    void stopPeer(int id) {
        peers.get(id).interrupt();
        await().atMost(SOON).until(() -> !peers.containsKey(id));
    }

    List<Future<ServerConfig>> standBy() {
        return ids.stream().map(id -> standBy(id, takeOver(id))).toList();
    }

    /** Stops server 3, and lets server 2 lead. */
    void stopLeader() {
        server(3).close();
        server(2).mode = "leader";
    }

    void stopServers() {
        servers.values().forEach(FakeZooKeeper::close);
    }

    /** Returns the note that {@code status} prints. */
    String status(int id) {
        return RSocketConnector.connectWith(TcpClientTransport.create("127.0.0.1", port(2, id)))
                .flatMap(socket -> socket.onClose().thenReturn(""))
                .onErrorResume(answer -> Mono.just(StreamErrors.describe(answer)))
                .blockOptional(SOON)
                .orElseThrow();
    }

    String status(int id, UnaryOperator<FluxkeeperClientBuilder> credentials) {
        return credentials
                .apply(FluxkeeperClient.builder().addresses("127.0.0.1:" + port(2, id)))
                .statusOfAllPeers(SOON)
                .blockFirst(SOON)
                .failure()
                .getMessage();
    }

    void awaitStatus(String... parts) {
        ids.forEach(id ->
                await().atMost(SOON).untilAsserted(() -> assertThat(status(id)).contains(parts)));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        assertThatCode(() -> threads.awaitTermination(SOON.toSeconds(), TimeUnit.SECONDS))
                .doesNotThrowAnyException();
        for (TakeOver takeOver : takeOvers) {
            assertThatCode(takeOver::close).doesNotThrowAnyException();
        }
        stopServers();
        TestPorts.giveBack(ports);
    }
}
