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
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An address comes to lead to another ensemble, and the peers are too old to report an ensemble id. */
class OlderEnsembleIT {
    private final ClientFixture fixture = new ClientFixture(3);
    private final TestServer first = fixture.servers.get(0);
    private final TestServer stranger = fixture.servers.get(1);
    private final TestServer third = fixture.servers.get(2);

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void theMemberListTellsTheEnsemblesApart() {
        first.listMembers("a:1:2", "b:1:2", "c:1:2");
        stranger.listMembers("x:1:2", "b:1:2", "z:1:2"); // its peer 2 has taken over the address
        third.listMembers("a:1:2", "d:1:2", "0.0.0.0:1:2"); // peer 2 has been replaced meanwhile
        CompletableFuture<FluxkeeperClient> connecting =
                call(fixture.builder().givenAddressesOnly().withoutSession().connect());
        first.expect(ClientRequest.EnsembleStatus.class).reply(status(1, zxid(1)));
        FluxkeeperClient client = get(connecting);
        readAt(first, client);

        first.stop();
        stranger.expect(ClientRequest.EnsembleStatus.class).reply(status(2, zxid(9)));
        for (int connection = 0; connection < 2; connection++) { // the survey, and then the client
            third.expect(ClientRequest.EnsembleStatus.class).reply(status(3, zxid(1)));
        }

        readAt(third, client);
    }

    @Test
    void aStaleReadAvoidsTheOtherEnsemble() {
        first.listMembers("a:1:2", "b:1:2", "c:1:2");
        stranger.listMembers("x:1:2", "y:1:2", "z:1:2");
        FluxkeeperClient client = fixture.connect(fixture.builder().givenAddressesOnly(), 10);
        readAt(first, client);
        first.stop();
        stranger.expect(ClientRequest.OpenSession.class); // stays unanswered, so the client is disconnected

        ClientFixture.send(
                client.at("/a").freshness(Freshness.allowStale(zxid -> {})).get());
        await().until(() -> fixture.timer.delays().contains(Duration.ofMillis(50)));
        fixture.timer.advance(Duration.ofSeconds(1));

        stranger.expect(ClientRequest.BeginReadOnly.class).reply(new ServerReply.Synced(zxid(9)));
        stranger.expect(ClientRequest.EnsembleStatus.class).reply(status(2, zxid(9)));
        third.expect(ClientRequest.BeginReadOnly.class);
    }

    @Test
    void aPeerWithoutAQuorumAnswersStatusCallsAndNoOthers() {
        try (ClientFixture alone = new ClientFixture(1)) {
            TestServer peer = alone.server;
            peer.listMembers("a:1:2", "b:1:2", "c:1:2");
            CompletableFuture<FluxkeeperClient> connecting =
                    call(alone.builder().givenAddressesOnly().withoutSession().connect());
            peer.expect(ClientRequest.EnsembleStatus.class).reply(status(1, zxid(1)));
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
    void withoutAMemberListAnExpiryIsDoubtedWhileTheLeaseLasts() {
        fixture.connect();

        first.stop();
        stranger.expect(ClientRequest.OpenSession.class).refuse(refused(ErrorCode.SESSION_EXPIRED, 9));
        third.expect(ClientRequest.EnsembleStatus.class).reply(status(3, zxid(1)));

        ClientRequest.OpenSession reattach = third.expect(ClientRequest.OpenSession.class).request;
        assertThat(reattach.session()).isEqualTo(SESSION);
        assertThat(reattach.atLeast()).isEqualTo(zxid(1));
    }
}
