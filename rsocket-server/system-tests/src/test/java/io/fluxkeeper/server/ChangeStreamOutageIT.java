package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.front.Operators;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console shows "live" for as long as its change stream is open. */
@Tag("slow")
class ChangeStreamOutageIT {

    private static final PeerId SURVIVOR = new PeerId(1);

    @Test
    void theStreamEndsWhenItsPeerLosesTheQuorum() throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        2, peer -> peer.set(ConfigKey.ADMIN, "127.0.0.1:0").set(ConfigKey.READ_WAIT, "2s"))
                .block(SOON);
        try {
            ensemble.ready().block(SOON);
            String token = Files.readString(ensemble.dataDirectory(SURVIVOR).resolve(Operators.TOKEN_FILE))
                    .strip();
            URI changes = URI.create("http://"
                    + ensemble.peer(SURVIVOR).orElseThrow().adminAddress().orElseThrow() + "/changes?path=/");
            HttpResponse<Stream<String>> stream = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(changes)
                                    .header("Authorization", "Bearer " + token)
                                    .build(),
                            HttpResponse.BodyHandlers.ofLines());
            assertThat(stream.statusCode()).isEqualTo(200);

            ensemble.kill(new PeerId(2)).block(SOON);

            assertThat(CompletableFuture.supplyAsync(stream.body()::count)).succeedsWithin(SOON);
        } finally {
            ensemble.close().block(SOON);
        }
    }
}
