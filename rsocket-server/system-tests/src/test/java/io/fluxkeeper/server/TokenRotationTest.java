package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.UserAccounts;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running client whose token is replaced. */
@Tag("slow")
class TokenRotationTest {

    @Test
    void theClientNamesTheRefusalAndReturnsWithTheNewToken(@TempDir Path data) throws IOException {
        try (SinglePeerEnsemble ensemble = new SinglePeerEnsemble(data)) {
            UserAccounts users = ensemble.operator().admin().users();
            users.add("app", null).block(SOON);
            AtomicReference<String> file =
                    new AtomicReference<>(users.addToken("app", "job").block(SOON));
            FluxkeeperClient client = ensemble.client(options ->
                    options.authenticate("user", () -> "app:" + file.get().strip()));
            client.raw().create("/mine", null, CreateMode.EPHEMERAL).block(SOON);

            String next = users.addToken("app", "job").block(SOON);
            await().until(() -> client.connectionRefusal().orElse("").contains("NO_AUTH: the user or token"));
            file.set(next);

            assertThat(client.raw().exists("/mine").block(SOON)).isNotNull();
            assertThat(client.connectionRefusal()).isEmpty();
        }
    }
}
