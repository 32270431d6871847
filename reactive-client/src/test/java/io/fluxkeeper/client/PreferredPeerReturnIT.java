package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.status;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.Exists;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a client moves back to its preferred peer. */
class PreferredPeerReturnIT {
    private static final Duration PAUSE = Duration.ofMinutes(1);

    private final ClientFixture scene = new ClientFixture(2);

    @AfterEach
    void close() {
        scene.close();
    }

    private static void answer(TestServer server, boolean serving) {
        ServerReply.Status all = status(1, zxid(1));
        server.expect(EnsembleStatus.class)
                .reply(new ServerReply.Status(
                        all.zxid(), all.peer(), all.role(), 1, null, serving, all.zxid(), 1, 1, 0, 4, "0", null));
    }

    private static void expectRead(FluxkeeperClient client, TestServer server) {
        CompletableFuture<?> read = call(client.raw().existence("/a", Freshness.local()));
        server.expect(Exists.class).reply(new ServerReply.Existence(zxid(1), null));
        assertThat(get(read)).isNotNull();
    }

    @Test
    void returnsToThePreferredPeerOnceItServesAgain() {
        TestServer preferred = scene.servers.get(0);
        TestServer other = scene.servers.get(1);
        CompletableFuture<FluxkeeperClient> connecting =
                call(scene.builder().withoutSession().connect());
        answer(preferred, true);
        FluxkeeperClient client = get(connecting);
        preferred.stop();
        answer(other, true);
        expectRead(client, other);

        preferred.listen();
        scene.timer.fire(PAUSE);
        answer(preferred, false);
        scene.timer.fire(PAUSE);
        answer(preferred, true);
        answer(preferred, true); // the client reconnects once the probe has succeeded
        expectRead(client, preferred);
        assertThat(other.connectionCount()).isEqualTo(1);
    }
}
