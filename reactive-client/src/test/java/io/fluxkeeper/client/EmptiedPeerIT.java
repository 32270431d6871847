package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.data;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A single peer is emptied, and its entry in the member list is not the address at which clients reach it. */
class EmptiedPeerIT {
    private final ClientFixture fixture = new ClientFixture(1);
    private final TestServer peer = fixture.server;
    private final TestServer bystander = TestServer.start();

    @AfterEach
    void stop() {
        fixture.close();
        bystander.close();
    }

    /** A peer in a container lists itself as {@code 127.0.0.1:0:7400}, which would lead a client to its own machine. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:0:", "0.0.0.0:7501:"})
    void theClientFollowsWithoutDiallingThePlaceholder(String placeholder) {
        peer.listMembers(placeholder + bystander.address().split(":", 2)[1]);
        CompletableFuture<FluxkeeperClient> connecting =
                call(fixture.builder().withoutSession().connect());
        peer.expect(ClientRequest.EnsembleStatus.class).reply(statusIn("a"));
        FluxkeeperClient client = get(connecting);
        read(client);

        fixture.dropAndReconnect();
        for (int connection = 0; connection < 2; connection++) { // the client, and then the survey
            peer.expect(ClientRequest.EnsembleStatus.class).reply(statusIn("b"));
        }

        read(client);
        assertThat(bystander.connectionCount()).isZero();
    }

    private void read(FluxkeeperClient client) {
        CompletableFuture<Znode> read = call(client.at("/a").get());
        peer.expect(ClientRequest.GetData.class).reply(data(1));
        get(read);
    }

    private static ServerReply.Status statusIn(String ensemble) {
        PeerId only = new PeerId(1);
        return new ServerReply.Status(
                zxid(1), only, "LEADING", 1, only, true, zxid(1), 0, 1, 0, 4, "0", null, ensemble);
    }
}
