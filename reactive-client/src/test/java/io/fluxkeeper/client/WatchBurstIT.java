package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.send;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest.GetData;
import io.fluxkeeper.core.protocol.ClientRequest.Heartbeat;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ClientRequest.SetData;
import io.fluxkeeper.core.protocol.ClientRequest.Watch;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests the pacing of a burst of watches: heartbeats overtake the queued watches, and later calls do not. */
class WatchBurstIT {
    private static final int WINDOW = 1_000;

    private final ClientFixture fixture = new ClientFixture(2);
    private final TestServer server = fixture.server;
    private final FluxkeeperClient client = fixture.connect();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void heartbeatOvertakesAQueuedWatchButALaterWriteDoesNot() {
        List<TestServer.Received<Watch>> unanswered = fillWindow();
        watch("/queued");
        send(client.raw().set("/queued", null));
        expectHeartbeatNext(server);

        unanswered.get(0).refuse(refused(ErrorCode.NO_AUTH, 1));
        assertThat(server.expect(Watch.class).request.path().value()).isEqualTo("/queued");
        server.expect(SetData.class);
    }

    @Test
    void cancellingAQueuedWatchReleasesTheCallsBehindIt() {
        fillWindow();
        Disposable queued = watch("/queued");
        send(client.raw().get("/queued"));
        expectHeartbeatNext(server);

        queued.dispose();
        server.expect(GetData.class);
    }

    @Test
    void callDoesNotWaitForAWatchThatWasOpenedAfterIt() {
        fillWindow();
        Disposable earlier = watch("/earlier");
        send(client.raw().get("/earlier"));
        expectHeartbeatNext(server);
        watch("/later");

        earlier.dispose();
        server.expect(GetData.class);
    }

    @Test
    void reconnectKeepsThePacingAndTheOrder() {
        fillWindow();
        watch("/queued");
        send(client.raw().set("/queued", null));

        reconnectAndExpectTheWatchBeforeTheWrite();
    }

    @Test
    void resentWriteWaitsForAnEarlierWatchThatNoLongerFitsTheWindow() {
        List<TestServer.Received<Watch>> unanswered = fillWindow();
        watch("/queued");
        send(client.raw().set("/queued", null));
        unanswered.get(0).refuse(refused(ErrorCode.TOO_BUSY, 1)); // frees a place, but the watch stays registered
        server.expect(Watch.class);
        server.expect(SetData.class);

        reconnectAndExpectTheWatchBeforeTheWrite();
    }

    private void reconnectAndExpectTheWatchBeforeTheWrite() {
        server.drop();
        TestServer other = fixture.servers.get(1);
        other.expect(OpenSession.class).reply(opened(zxid(5), 0, 10));
        List<TestServer.Received<Watch>> unanswered = expectFullWindow(other);
        expectHeartbeatNext(other);

        unanswered.get(0).refuse(refused(ErrorCode.NO_AUTH, 5));
        assertThat(other.expect(Watch.class).request.path().value()).isEqualTo("/queued");
        other.expect(SetData.class);
    }

    private List<TestServer.Received<Watch>> fillWindow() {
        for (int i = 0; i < WINDOW; i++) {
            watch("/unanswered");
        }
        return expectFullWindow(server);
    }

    private static List<TestServer.Received<Watch>> expectFullWindow(TestServer peer) {
        return IntStream.range(0, WINDOW)
                .mapToObj(i -> peer.expect(Watch.class))
                .toList();
    }

    private void expectHeartbeatNext(TestServer peer) {
        fixture.timer.fire(ClientFixture.HEARTBEAT);
        peer.expect(Heartbeat.class);
    }

    /** The tests check the requests on the wire, and refuse some watches on purpose. */
    private Disposable watch(String path) {
        return client.watch(WatchSpec.znode(path)).subscribe(event -> {}, refusal -> {});
    }
}
