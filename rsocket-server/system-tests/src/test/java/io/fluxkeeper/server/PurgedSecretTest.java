package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A purged secret leaves every file of an idle peer with default settings. */
@Tag("slow")
class PurgedSecretTest {
    /** How soon after the start no file may have the secret. */
    private static final Duration PROMISED_ERASURE = Duration.ofSeconds(90);

    private static final String SECRET = "hunter2-";
    private static final String LARGE = "kept".repeat(2_000);

    @Test
    void noFileHasTheSecretEvenIfThePeerRestartsFirst(@TempDir Path data) throws IOException {
        Zxid before;
        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(data)) {
            FluxkeeperClient client = peer.client();
            client.at("/app/kept").put(LARGE).block(SOON);
            client.at("/app/leak").put(SECRET.repeat(100)).block(SOON);
            client.at("/app/leak").put(SECRET).block(SOON);
            client.at("/app/leak").put("replaced").block(SOON);
            before = fillNeighbours(client, "a");
            fillNeighbours(client, "b"); // seals an undo block that the secret shares with them
        }
        assertThat(filesWithSecret(data))
                .anyMatch(name -> name.startsWith("state-"))
                .anyMatch(name -> name.startsWith("journal-"));
        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(data)) {
            peer.client().admin().purge("/app/leak").block(SOON);
        }

        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(data)) {
            await().atMost(PROMISED_ERASURE)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreException(NoSuchFileException.class)
                    .untilAsserted(() -> assertThat(filesWithSecret(data)).isEmpty());
            assertThat(peer.client().raw().get("/app/leak").block(SOON).text()).isEqualTo("replaced");
        }

        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(data)) {
            assertThat(peer.client().raw().get("/app/kept").block(SOON).text()).isEqualTo(LARGE);
            assertThat(peer.client().asOf(before).get("/app/n7").block(SOON).text())
                    .startsWith("a");
        }
        assertThat(filesWithSecret(data)).isEmpty();
    }

    private static Zxid fillNeighbours(FluxkeeperClient client, String letter) {
        return client.raw()
                .multi(IntStream.range(0, 600)
                        .<Operation>mapToObj(i ->
                                new RecipeOperation.Put(ZnodePath.of("/app/n" + i), ZnodeData.text(letter.repeat(400))))
                        .toList())
                .block(SOON)
                .zxid();
    }

    private static List<String> filesWithSecret(Path data) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                if (Files.size(file) > 0
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    found.add(file.getFileName().toString());
                }
            }
        }
        return found;
    }
}
