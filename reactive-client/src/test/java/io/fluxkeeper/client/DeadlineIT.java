package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.loopback.SilentAddress;
import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.GetData;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The caller's deadline covers the whole call, regardless of how many peers there are and how they behave. */
class DeadlineIT {
    private static final Duration HEAD_START = Duration.ofMillis(500);

    private final ClientFixture scene = new ClientFixture(1);
    private final TestServer server = scene.server;
    private final SilentAddress silent = new SilentAddress();

    @AfterEach
    void close() {
        silent.close();
        scene.close();
    }

    private FluxkeeperClientBuilder silentFirst() {
        return FluxkeeperClient.builder()
                .addresses(silent.toString(), server.address())
                .random(ClientFixture.noChance())
                .timer(scene.timer);
    }

    @Test
    void unresponsivePeerIsSkippedWellBeforeTheConnectTimeout() {
        CompletableFuture<FluxkeeperClient> connecting = silentFirst()
                .requestTimeout(Duration.ofSeconds(1))
                .connectTimeout(Duration.ofSeconds(20))
                .connect()
                .toFuture();
        scene.timer.fire(HEAD_START);
        server.expect(OpenSession.class).reply(opened(zxid(1), 0, 10));
        get(connecting);
    }

    @Test
    void onlyOneConnectAttemptRunsAtATimeAndCancelLeavesNoTimers() {
        CompletableFuture<FluxkeeperClient> connecting = silentFirst().connect().toFuture();
        scene.timer.fire(HEAD_START);
        server.expect(OpenSession.class);
        assertThat(scene.timer.delays()).as("nobody else is tried").doesNotContain(HEAD_START);
        connecting.cancel(false);
        await().until(() -> scene.timer.delays().isEmpty());
    }

    @Test
    void peerStatusUsesTheCallersTimeout() {
        CompletableFuture<List<PeerStatus>> asked = silentFirst()
                .connectTimeout(Duration.ofSeconds(1))
                .statusOfAllPeers(Duration.ofSeconds(9))
                .collectList()
                .toFuture();
        TestServer.Received<EnsembleStatus> slow = server.expect(EnsembleStatus.class);
        scene.timer.advance(Duration.ofSeconds(8));
        int timeouts = pending(Duration.ofSeconds(9));
        slow.reply(ClientFixture.status(1, zxid(5)));
        await("the reply ends its query's timeout").until(() -> pending(Duration.ofSeconds(9)) < timeouts);
        scene.timer.fire(Duration.ofSeconds(9));
        List<PeerStatus> answers = get(asked);
        assertThat(answers.get(0).failure()).hasMessage(silent + " did not answer in time");
        assertThat(answers.get(1).status().zxid()).isEqualTo(zxid(5));
    }

    private int pending(Duration delay) {
        return Collections.frequency(scene.timer.delays(), delay);
    }

    /** Blocking the event loop simulates a backlog of ten thousand calls. */
    @Test
    void statusOfAllPeersIsNotQueuedBehindOtherCalls() {
        FluxkeeperClient client = scene.connect();
        AtomicBoolean answered = new AtomicBoolean();
        AtomicBoolean busy = new AtomicBoolean();
        CompletableFuture<?> call = call(client.raw().get("/a").doOnNext(data -> {
            while (!answered.get()) {
                busy.set(true);
            }
        }));
        server.expect(GetData.class).reply(ClientFixture.data(2));
        await().untilTrue(busy);
        try {
            CompletableFuture<PeerStatus> asked =
                    call(client.admin().statusOfAllPeers().next());
            server.expect(EnsembleStatus.class).reply(ClientFixture.status(1, zxid(5)));
            assertThat(get(asked).status().zxid()).isEqualTo(zxid(5));
        } finally {
            answered.set(true);
        }
        get(call);
    }

    @Test
    void timeoutMustBePositive() {
        assertThatThrownBy(() -> silentFirst().statusOfAllPeers(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("timeout must be positive and at most 365 days, not PT0S");
        FluxkeeperClient client = scene.connect();
        assertThatThrownBy(() ->
                        get(call(client.admin().statusOfAllPeers(Duration.ZERO).next())))
                .isInstanceOf(BadRequestException.class)
                .hasMessage("BAD_ARGUMENTS: timeout must be positive and at most 365 days, not PT0S");
    }
}
