package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.tool.RestoreCommand;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Numbered machines, each with ports and a data directory, that run real peers in this process with any id and flags. */
final class LocalMachines implements AutoCloseable {

    private static final int COUNT = 6;

    private final List<Integer> ports = TestPorts.take(2 * COUNT);
    private final Map<Integer, FluxkeeperServer> running = new TreeMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<ConfigKey<?>, String> common = new HashMap<>();
    private final Path directory;
    private final String consensus;

    LocalMachines(Path directory, String consensus) {
        this.directory = directory;
        this.consensus = consensus;
    }

    String address(int machine) {
        return "127.0.0.1:" + ports.get(machine - 1) + ":" + ports.get(COUNT + machine - 1);
    }

    /** Builds an {@code --ensemble} value with peer 1 on the first machine, and so on. Machine 0 omits that peer. */
    String flag(int... machines) {
        return IntStream.range(0, machines.length)
                .filter(i -> machines[i] != 0)
                .mapToObj(i -> (i + 1) + "=" + address(machines[i]))
                .collect(Collectors.joining(","));
    }

    Path data(int machine) {
        return directory.resolve("machine-" + machine);
    }

    /** Sets a key for all peers that start from now on. */
    LocalMachines withAll(ConfigKey<?> key, String value) {
        common.put(key, value);
        return this;
    }

    private ConfigText config(int machine, int id) {
        ConfigText config = new ConfigText();
        common.forEach(config::set);
        return config.set(ConfigKey.ID, Integer.toString(id))
                .set(ConfigKey.CONSENSUS, consensus)
                .set(ConfigKey.DATA, data(machine).toString());
    }

    /** Starts every peer of {@link #flag} on its machine. */
    void startAll(int... machines) {
        for (int id = 1; id <= machines.length; id++) {
            start(id, machines);
        }
    }

    /** Starts the peer on the machine that {@link #flag} assigns to it. */
    void start(int id, int... machines) {
        start(id, ConfigKey.ACCEPT_LOSS, "false", machines);
    }

    void start(int id, ConfigKey<?> key, String value, int... machines) {
        int machine = machines[id - 1];
        stop(machine);
        ConfigText config = config(machine, id)
                .set(ConfigKey.ENSEMBLE, flag(machines))
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.ZOOKEEPER_ADVERTISED, "auto")
                .set(key, value);
        running.put(
                machine,
                FluxkeeperServer.builder()
                        .config(ServerConfig.of(config))
                        .start()
                        .block(SOON));
    }

    void startWithoutEnsemble(int machine, int id) {
        ServerConfig config = ServerConfig.of(config(machine, id).set(ConfigKey.CLIENT, "127.0.0.1:0"));
        running.put(machine, FluxkeeperServer.builder().config(config).start().block(SOON));
    }

    FluxkeeperServer peer(int machine) {
        return running.get(machine);
    }

    void stop(int... machines) {
        for (int machine : machines) {
            FluxkeeperServer peer = running.remove(machine);
            if (peer != null) {
                peer.kill().block(SOON);
            }
        }
    }

    void empty(int... machines) {
        stop(machines);
        IntStream.of(machines).forEach(machine -> new TemporaryDirectory(data(machine)).delete());
    }

    void copy(int from, int to) throws IOException {
        Files.createDirectories(data(to));
        try (Stream<Path> files = Files.list(data(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, data(to).resolve(file.getFileName()));
            }
        }
    }

    Path backUp(int machine, String name) throws Tools.FailedException {
        Path file = directory.resolve(name);
        backUpTo(machine, file);
        return file;
    }

    /** Returns what the command prints. */
    String backUpTo(int machine, Path file, String... flags) throws Tools.FailedException {
        String admin = peer(machine).adminAddress().orElseThrow().toString();
        String token = data(machine).resolve("operator.token").toString();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Stream<String> arguments = Stream.of(file.toString(), "--admin", admin, "--token-file", token);
        new Tools(new PrintStream(out, true, UTF_8))
                .run("backup", Stream.concat(arguments, Stream.of(flags)).toArray(String[]::new));
        return out.toString(UTF_8);
    }

    /** Restores without {@code --ensemble}, as in etcd. */
    void restore(int machine, int id, Path backup) {
        RestoreCommand.restore(ServerConfig.of(config(machine, id)), backup, true);
    }

    /** Restores as an operator does who passes no option, so the peer waits out the old leases. */
    void restoreWhileClientsRun(int machine, int id, Path backup) throws Exception {
        String data = data(machine).toString();
        assertThat(Main.execute(
                        "restore", backup.toString(), "--id", "" + id, "--consensus", consensus, "--data", data))
                .isZero();
    }

    void awaitServing(int... machines) {
        for (int machine : machines) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(peer(machine).status())
                            .matches(status -> status.serving() && status.membership() == Membership.FOUNDED));
        }
    }

    /** Waits until the peer reports that it is not serving for the given reason. */
    void awaitRefusal(int machine, String reason) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(peer(machine).status().note()).contains(reason));
        assertThat(peer(machine).status().serving()).isFalse();
    }

    <T> T ask(int machine, Function<FluxkeeperClient, Mono<T>> request) {
        Mono<FluxkeeperClient> client = FluxkeeperClient.builder()
                .addresses(peer(machine).clientAddress().toString())
                .requestTimeout(SOON)
                .connect();
        return Mono.usingWhen(client, request, FluxkeeperClient::close).block(SOON);
    }

    void create(int machine, String path) {
        ask(machine, client -> client.raw().create(path, null));
    }

    /** The names below the root, without {@code zookeeper}. */
    List<String> names(int machine) {
        return ask(machine, client -> client.raw().sync().then(client.raw().children("/"))).names().stream()
                .filter(name -> !name.equals("zookeeper"))
                .toList();
    }

    HttpResponse<String> get(int machine, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + peer(machine).adminAddress().orElseThrow() + path);
        return http.send(HttpRequest.newBuilder(uri).timeout(SOON).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        running.values().forEach(peer -> peer.kill().block(SOON));
        TestPorts.giveBack(ports);
    }
}
