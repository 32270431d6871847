package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.acceptance.Installation.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A peer started with {@code bin/fluxkeeper server --config FILE}. */
final class LaunchedPeer {
    /** Keys to omit from the file, to verify that their test fails without them. */
    private static final List<String> OMITTED =
            List.of(System.getProperty("acceptance.omit", "").split(","));

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final int clientPort;
    final int adminPort;
    final Path data;

    private final Path launcher;
    private final Path folder;
    private final Map<String, String> configuration = new LinkedHashMap<>();
    private final Map<String, String> variables = new LinkedHashMap<>();
    private String jvmOptions = "-Xmx256m -XX:TieredStopAtLevel=1 -Dfluxkeeper.skipWarmup=true";
    private int openFilesMax;
    private ChildProcess process;
    private ApiClient api;

    LaunchedPeer(Path launcher, Path folder, int clientPort, int adminPort) {
        this.launcher = launcher;
        this.folder = folder;
        this.clientPort = clientPort;
        this.adminPort = adminPort;
        this.data = folder.resolve("my data");
        set("client", address()).set("admin", "127.0.0.1:" + adminPort).set("data", data);
    }

    LaunchedPeer set(String key, Object value) {
        configuration.put(key, "'" + value + "'");
        return this;
    }

    LaunchedPeer unset(String key) {
        configuration.remove(key);
        return this;
    }

    LaunchedPeer variable(String name, Object value) {
        variables.put(name, value.toString());
        return this;
    }

    LaunchedPeer jvmOption(String option) {
        jvmOptions += " " + option;
        return this;
    }

    LaunchedPeer withOpenFilesMax(int max) {
        openFilesMax = max;
        return this;
    }

    /** Lets {@link #debugger} attach. */
    LaunchedPeer debuggable() {
        return jvmOption("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0");
    }

    Debugger debugger() throws Exception {
        return Debugger.attach(standardOutput());
    }

    Set<String> keys() {
        return configuration.keySet();
    }

    String address() {
        return "127.0.0.1:" + clientPort;
    }

    /** Starts the process, and does not wait for it. */
    LaunchedPeer launch() throws IOException {
        Path file = Files.write(
                folder.resolve("peer.yaml"),
                configuration.entrySet().stream()
                        .filter(entry -> !OMITTED.contains(entry.getKey()))
                        .map(entry -> entry.getKey() + ": " + entry.getValue())
                        .toList());
        Launcher command = openFilesMax == 0
                ? Launcher.command(launcher)
                : Launcher.command("bash", "-c", "ulimit -n " + openFilesMax + " && exec \"$@\"", "bash", launcher);
        command = command.arguments("server", "--config", file);
        variables.forEach(command::environment);
        process = command.directory(folder)
                .environment("FLUXKEEPER_SERVER_OPTS", jvmOptions)
                .outputTo(folder.resolve("stdout"))
                .errorsTo(folder.resolve("stderr"))
                .start();
        return this;
    }

    LaunchedPeer awaitListening() {
        await().until(() -> {
            assertThat(process.isAlive()).as("the peer runs: %s", log()).isTrue();
            return standardOutput().contains(": clients at ");
        });
        return this;
    }

    /** Polls the admin port, so the peer must not have {@code tls.clients: required}. */
    LaunchedPeer awaitServing() {
        awaitListening();
        await().untilAsserted(
                        () -> assertThat(metric("fluxkeeper_serving")).as(log()).isOne());
        return this;
    }

    LaunchedPeer start() throws IOException {
        return launch().awaitServing();
    }

    /** Sends SIGTERM. The future completes when the process exits. */
    CompletableFuture<Integer> requestStop() {
        process.terminate();
        return process.onExit();
    }

    /** Sends SIGTERM and waits for a clean exit. */
    void stop() {
        process.terminate();
        assertThat(exitCode()).isZero();
        kill();
    }

    void signal(String name) {
        process.signal(name);
    }

    int exitCode() {
        return process.awaitExit(SOON);
    }

    /** Sends SIGKILL. */
    void kill() {
        if (api != null) {
            api.close();
            api = null;
        }
        if (process != null) {
            process.kill();
        }
    }

    ApiClient api() {
        if (api == null) {
            api = ApiClient.connect("127.0.0.1", clientPort);
        }
        return api;
    }

    String standardOutput() throws IOException {
        return Files.readString(folder.resolve("stdout"));
    }

    /** The log since the last start. */
    String log() throws IOException {
        return Files.readString(folder.resolve("stderr"));
    }

    HttpResponse<String> admin(String path) throws IOException, InterruptedException {
        URI page = URI.create("http://127.0.0.1:" + adminPort + path);
        return HTTP.send(HttpRequest.newBuilder(page).timeout(SOON).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** The sum of the series that have this name and all these labels, such as {@code lane="live"}. */
    double metric(String name, String... labels) throws IOException, InterruptedException {
        return admin("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .filter(line -> Stream.of(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
