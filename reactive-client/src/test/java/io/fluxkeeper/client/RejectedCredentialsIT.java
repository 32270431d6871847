package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.WatchItem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A running client reports rejected credentials instead of waiting, and keeps trying to connect. */
class RejectedCredentialsIT {

    @AutoClose
    private final ClientFixture scene = new ClientFixture(3);

    private TestServer.Received<ClientRequest.OpenSession> attemptAt(int server) {
        return scene.servers.get(server).expect(ClientRequest.OpenSession.class);
    }

    private static List<CompletableFuture<?>> callsOf(FluxkeeperClient client) {
        return List.of(
                client.watch(WatchSpec.znode("/a")).next().toFuture(),
                client.cache(ObserveSpec.subtree("/a")).ready().toFuture(),
                client.at("/a").children().next().toFuture(),
                client.at("/a").get().toFuture(),
                client.at("/a").delete().toFuture());
    }

    private static void assertRejected(CompletableFuture<?> call) {
        assertThat(call).failsWithin(SOON).withThrowableThat().withCauseInstanceOf(RefusedException.class);
    }

    @Test
    void callsAndWatchesFailIfNoPeerAcceptsTheClient() {
        List<CompletableFuture<?>> calls = callsOf(scene.builder().start());

        attemptAt(0).refuse(refused(ErrorCode.NO_AUTH, 1));
        attemptAt(1).refuse(refused(ErrorCode.NO_AUTH, 1));
        attemptAt(2).refuse(refused(ErrorCode.TOO_BUSY, 1));

        calls.forEach(RejectedCredentialsIT::assertRejected);
    }

    @Test
    void callsWaitForTheOtherPeers() {
        CompletableFuture<Znode> read = scene.builder().start().at("/a").get().toFuture();

        attemptAt(0).refuse(refused(ErrorCode.NO_AUTH, 1));
        TestServer.Received<ClientRequest.OpenSession> second = attemptAt(1);

        assertThat(read).isNotDone();
        second.reply(opened(zxid(1), 0, 10));
        scene.servers.get(1).expect(ClientRequest.GetData.class).reply(ClientFixture.data(2));
        assertThat(read).succeedsWithin(SOON);
    }

    @Test
    void revokedCredentialsFailNewCallsButNotARunningWatch() {
        FluxkeeperClient client = scene.connect(scene.builder().connectTimeout(Duration.ofMinutes(1)), 10);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<?> running = client.watch(WatchSpec.znode("/a"), () -> begun.complete(null))
                .next()
                .toFuture();
        scene.server.expect(ClientRequest.Watch.class).send(new WatchItem.Started(zxid(1)));
        assertThat(begun).succeedsWithin(SOON);
        scene.server.drop();
        TestServer.Received<ClientRequest.OpenSession> attempt = attemptAt(1);
        List<CompletableFuture<?>> calls = callsOf(client);

        scene.timer.advance(ClientFixture.SESSION_TIMEOUT);
        attempt.refuse(refused(ErrorCode.NO_AUTH, 1));
        attemptAt(2).refuse(refused(ErrorCode.NO_AUTH, 1));

        calls.forEach(RejectedCredentialsIT::assertRejected);
        assertThat(running).isNotDone();
    }
}
