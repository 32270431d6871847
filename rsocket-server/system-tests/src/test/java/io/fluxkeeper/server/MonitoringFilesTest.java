package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tls.TestCertificates;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the packaged dashboard and alerts use only metrics that a peer exports. */
@Tag("slow")
class MonitoringFilesTest {
    private static final Path FILES = Path.of("src/package/monitoring");
    private static final Pattern METRIC = Pattern.compile("\\b(?:fluxkeeper|jvm|process)_[a-z_]+\\b");

    @Test
    void everyMetricInTheMonitoringFilesExists(@TempDir Path directory) throws Exception {
        new ObjectMapper().readTree(FILES.resolve("dashboard.json").toFile());
        Set<String> named = metricsIn(Files.readString(FILES.resolve("dashboard.json")));
        named.addAll(metricsIn(Files.readString(FILES.resolve("alerts.yml"))));
        TestCertificates certificates = new TestCertificates(directory);
        List<Integer> ports = TestPorts.take(6);
        FluxkeeperServer server = FluxkeeperServer.builder() // the other peers need not be running
                .set(ConfigKey.ID, "1")
                .set(ConfigKey.ENSEMBLE, ensemble(ports))
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.TLS_CERTIFICATE, certificates.of("peer").toString())
                .set(ConfigKey.TLS_CA, certificates.ca().toString())
                .set(ConfigKey.TLS_CLIENTS, "both")
                .start()
                .block(SOON);
        try {
            FluxkeeperClient.builder()
                    .addresses(server.clientAddress().toString())
                    .statusOfAllPeers(SOON)
                    .blockLast(SOON);
            System.gc(); // the GC pause metric appears after the first collection

            assertThat(named).hasSizeGreaterThan(20);
            await().untilAsserted(() -> assertThat(metricsIn(told(server))).containsAll(named));
        } finally {
            server.kill().block(SOON);
            TestPorts.giveBack(ports);
        }
    }

    private static String ensemble(List<Integer> ports) {
        return List.of(1, 2, 3).stream()
                .map(id -> id + "=127.0.0.1:" + ports.get(2 * id - 2) + ":" + ports.get(2 * id - 1))
                .collect(Collectors.joining(","));
    }

    private static String told(FluxkeeperServer server) throws IOException, InterruptedException {
        URI metrics = URI.create("http://" + server.adminAddress().orElseThrow() + "/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(metrics).timeout(SOON).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static Set<String> metricsIn(String text) {
        Set<String> names = new TreeSet<>();
        Matcher metric = METRIC.matcher(text);
        while (metric.find()) {
            names.add(metric.group());
        }
        return names;
    }
}
