package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigKey;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperatorTokenTest {
    /** A peer that received another peer's token would reject it and count the rejection. */
    @Test
    void adminPagesDoNotForwardTheTokenToOtherPeers() throws Exception {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        2,
                        peer -> peer.meterRegistry(meters)
                                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                                .set(ConfigKey.REQUIRED, "user"))
                .block(SOON);
        try (HttpClient http = HttpClient.newHttpClient()) {
            ensemble.ready().block(SOON);
            FluxkeeperServer first = ensemble.peer(new PeerId(1)).orElseThrow();
            String token = Files.readString(first.dataDirectory().resolve("operator.token"));
            for (String page : List.of("/ensemble", "/disks")) {
                HttpRequest request = HttpRequest.newBuilder(
                                URI.create("http://" + first.adminAddress().orElseThrow() + page))
                        .header("Authorization", "Bearer " + token.strip())
                        .timeout(SOON)
                        .build();
                // On a busy machine, a page may report a timeout. The meters below count all attempts.
                await().untilAsserted(() -> assertThat(http.send(request, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .contains(
                                first.clientAddress().toString(),
                                ensemble.peer(new PeerId(2))
                                        .orElseThrow()
                                        .clientAddress()
                                        .toString())
                        .doesNotContain("\"failure\""));
            }

            assertThat(meters.find("fluxkeeper.client.requests")
                            .tag("route", "auth")
                            .timers())
                    .filteredOn(timer -> timer.count() > 0)
                    .extracting(timer -> timer.getId().getTag("peer"))
                    .doesNotContain("2");
        } finally {
            ensemble.close().block(SOON);
        }
    }
}
