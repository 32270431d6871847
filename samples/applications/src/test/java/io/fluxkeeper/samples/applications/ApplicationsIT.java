package io.fluxkeeper.samples.applications;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.samples.processes.LocalEnsemble;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each application survives the loss of the leader. */
@Tag("slow")
class ApplicationsIT {

    private final HttpClient http = HttpClient.newHttpClient();

    @ParameterizedTest
    @ValueSource(strings = {"plain", "netty-4.1"})
    void applicationWorksWithOnlyTheClientDependency(String name) throws Exception {
        try (LocalEnsemble ensemble = LocalEnsemble.start("fluxkeeper-" + name, 3, List.of("-Xmx256m"), List.of())) {
            int leader = leaderOf(ensemble);
            try (RunningApplication application = RunningApplication.start(name, ensemble.addresses())) {
                application.await("saw hello 5"::equals, SOON);
                ensemble.peer(leader).kill();
                application.await("done"::equals, SOON);

                assertThat(application.lines()).contains("read hello");
                assertThat(application.lines().stream().filter(line -> line.startsWith("saw ")))
                        .containsExactlyElementsOf(saw("saw hello ", 50));
            }
        }
    }

    @Test
    void clientAndEmbeddedEnsembleWorkWithSpringBootsDependencyVersions() throws Exception {
        try (RunningApplication application =
                RunningApplication.start("spring-boot", List.of("--server.port=0", "--server.address=127.0.0.1"))) {
            String started = application.await(line -> line.contains("Netty started on port "), SOON);
            URI service = URI.create("http://127.0.0.1:" + started.replaceAll(".*on port (\\d+).*", "$1"));
            BlockingQueue<String> changes = new LinkedTransferQueue<>();
            CompletableFuture<?> watching = http.sendAsync(
                            HttpRequest.newBuilder(service.resolve("/greeting/changes"))
                                    .build(),
                            BodyHandlers.ofLines())
                    .thenAccept(answer -> answer.body()
                            .filter(line -> line.startsWith("data:"))
                            .forEach(changes::add));
            assertThat(changes.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("data:");

            for (int i = 1; i <= 10; i++) {
                if (i == 6) {
                    assertThat(ask(service, "DELETE", "/leader", "")).matches("[123]");
                }
                assertThat(ask(service, "PUT", "/greeting", "hello " + i)).isEqualTo(Integer.toString(i));
            }

            assertThat(ask(service, "GET", "/greeting", "")).isEqualTo("hello 10");
            for (String expected : saw("data:hello ", 10)) {
                assertThat(changes.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(expected);
            }
            assertThat(watching).isNotDone();
        }
    }

    @Test
    void eachApplicationUsesASingleNettyMinorVersion() throws IOException {
        assertThat(nettyOf("plain")).containsOnly("4.2");
        assertThat(nettyOf("netty-4.1")).containsOnly("4.1");
        assertThat(nettyOf("spring-boot")).containsOnly("4.1");
        assertThat(nettyOf("starter-boot-3")).containsOnly("4.1");
    }

    static Stream<String> nettyOf(String application) throws IOException {
        return RunningApplication.classPath(application).stream()
                .map(jar -> Path.of(jar).getFileName().toString())
                .filter(jar -> jar.matches("netty-[a-z].*"))
                .map(jar -> jar.replaceAll("netty-[a-z0-9-]*-(4\\.\\d+)\\..*", "$1"));
    }

    private static List<String> saw(String prefix, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> prefix + i).toList();
    }

    private String ask(URI service, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(service.resolve(path))
                .method(method, BodyPublishers.ofString(body))
                .header("Content-Type", "text/plain")
                .timeout(SOON)
                .build();
        return http.send(request, BodyHandlers.ofString()).body();
    }

    /** Polls the peers until one reports that it is the leader. */
    private static int leaderOf(LocalEnsemble ensemble) {
        return FluxkeeperClient.builder()
                .addresses(ensemble.addresses().toArray(String[]::new))
                .statusOfAllPeers()
                .mapNotNull(PeerStatus::status)
                .filter(status -> status.role().equals("LEADING"))
                .next()
                .repeatWhenEmpty(Integer.MAX_VALUE, asked -> asked.delayElements(Duration.ofMillis(100)))
                .block(SOON)
                .peer()
                .value();
    }
}
