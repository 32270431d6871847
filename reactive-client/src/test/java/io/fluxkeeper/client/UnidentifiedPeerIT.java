package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.SESSION;
import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.data;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.status;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The peer or the client does not know its ensemble id yet, so the two cannot be compared. */
class UnidentifiedPeerIT {
    private final ClientFixture fixture = new ClientFixture(3);
    private final TestServer first = fixture.servers.get(0);
    private final TestServer stranger = fixture.servers.get(1);
    private final TestServer third = fixture.servers.get(2);

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void aPeerWithoutAnEnsembleAnswersStatusCallsAndNoOthers() {
        try (ClientFixture alone = new ClientFixture(1)) {
            TestServer peer = alone.server;
            CompletableFuture<FluxkeeperClient> connecting =
                    call(alone.builder().givenAddressesOnly().withoutSession().connect());
            PeerId id = new PeerId(1);
            peer.expect(ClientRequest.EnsembleStatus.class)
                    .reply(new ServerReply.Status(
                            zxid(1), id, "LEADING", 1, id, true, zxid(1), 0, 1, 0, 4, "0", null, "a"));
            FluxkeeperClient client = get(connecting);
            readAt(peer, client);
            ServerReply.Status looking = new ServerReply.Status(
                    zxid(9), new PeerId(1), "LOOKING", 1, null, false, zxid(9), 0, 1, 0, 4, "0", null);

            alone.dropAndReconnect();
            CompletableFuture<Znode> read = call(client.at("/a").get());
            peer.expect(ClientRequest.EnsembleStatus.class).reply(looking);
            await("the backoff").until(() -> alone.timer.delays().contains(ClientFixture.RETRY_MIN.multipliedBy(2)));
            for (int poll = 0; poll < 3; poll++) {
                CompletableFuture<ServerReply.Status> polled =
                        call(client.admin().status());
                alone.timer.fire(ClientFixture.RETRY_MIN); // the backoff has grown, but the call shortens it
                peer.expect(ClientRequest.EnsembleStatus.class).reply(looking);
                assertThat(get(polled)).isEqualTo(looking);
            }

            peer.expectNothing();
            assertThat(read).isNotDone();
            assertThat(client.lastSeen()).isEqualTo(zxid(1));
        }
    }

    private static void readAt(TestServer peer, FluxkeeperClient client) {
        CompletableFuture<Znode> read = call(client.at("/a").get());
        peer.expect(ClientRequest.GetData.class).reply(data(1));
        get(read);
    }

    @Test
    void withoutAnIdAnExpiryIsDoubtedWhileTheLeaseLasts() {
        fixture.connect();

        first.stop();
        stranger.expect(ClientRequest.OpenSession.class).refuse(refused(ErrorCode.SESSION_EXPIRED, 9));
        third.expect(ClientRequest.EnsembleStatus.class).reply(status(3, zxid(1)));

        ClientRequest.OpenSession reattach = third.expect(ClientRequest.OpenSession.class).request;
        assertThat(reattach.session()).isEqualTo(SESSION);
        assertThat(reattach.atLeast()).isEqualTo(zxid(1));
    }
}
