package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Runs the packaged application in a child process while Fluxkeeper is stopped and started. */
class OutageIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final PeerId PEER = new PeerId(1);
    private static final Path LOG = Path.of("target", "greeter.log");
    private static final Pattern PORT = Pattern.compile("Netty started on port (\\d+)");

    private final HttpClient http = HttpClient.newHttpClient();
    private final EmbeddedEnsemble service = EmbeddedEnsemble.start(1).block(PATIENCE);
    private final String address = service.addresses().get(0).toString();
    private Process greeter;

    @AfterEach
    void stop() throws InterruptedException {
        if (greeter != null) {
            greeter.destroyForcibly().waitFor();
        }
        service.close().block(PATIENCE);
    }

    @Test
    void startsRecoversAndStopsWhileTheServiceIsDown() throws Exception {
        service.kill(PEER).block(PATIENCE);
        start();
        eventually(() -> assertThat(log()).contains("Starting without fluxkeeper:/config/greeter", "Started Greeter"));
        awaitState("DOWN", 0);
        assertThat(log()).doesNotContain("from the leader");

        for (String greeting : List.of("Ahoy", "Welcome back")) {
            service.start(PEER).block(PATIENCE);
            awaitState("UP", 1);
            configure(greeting);
            eventually(() -> assertThat(log()).contains(greeting + " from the leader"));
            service.kill(PEER).block(PATIENCE);
            awaitState("DOWN", 0);
        }

        greeter.destroy();
        assertThat(greeter.onExit()).succeedsWithin(PATIENCE);
        assertThat(log()).contains("will expire after its timeout").doesNotContain("\tat ");
    }

    private void start() throws IOException {
        greeter = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        "target/greeter.jar",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--fluxkeeper.addresses=" + address,
                        "--fluxkeeper.session-timeout=3s",
                        "--fluxkeeper.config.timeout=100ms",
                        "--fluxkeeper.shutdown-timeout=100ms")
                .redirectErrorStream(true)
                .redirectOutput(LOG.toFile())
                .start();
    }

    private void configure(String greeting) {
        String path = "/config/greeter/greeting";
        Mono.usingWhen(
                        FluxkeeperClient.builder().addresses(address).connect(),
                        client -> client.at(path).put(greeting),
                        FluxkeeperClient::close)
                .block(PATIENCE);
    }

    private void awaitState(String health, int leader) {
        eventually(() -> {
            assertThat(actuator("health")).contains("\"status\":\"" + health);
            assertThat(actuator("metrics/fluxkeeper.client.leader")).contains("\"value\":" + leader);
        });
    }

    private String actuator(String path) throws IOException, InterruptedException {
        String port = PORT.matcher(log()).results().findFirst().orElseThrow().group(1);
        URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/" + path);
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(PATIENCE).build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static String log() throws IOException {
        return Files.readString(LOG);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).untilAsserted(assertion);
    }
}
