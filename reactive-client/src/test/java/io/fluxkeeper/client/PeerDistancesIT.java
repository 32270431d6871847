package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests when the timing of the connected peer leads to a survey of the others. */
class PeerDistancesIT {
    private static final Duration FIRST_TIMING = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofSeconds(30);

    /** Long enough that no heartbeat is due during a pause. */
    private static final int SESSION_MILLIS = 120_000;

    private final ClientFixture scene = new ClientFixture(2);
    private final TestServer other = scene.servers.get(1);

    @AfterEach
    void close() {
        scene.close();
    }

    private TestServer.Received<EnsembleStatus> startTiming() {
        scene.server.scriptStatusRequests();
        CompletableFuture<FluxkeeperClient> connecting =
                scene.builder().connect().toFuture();
        scene.server
                .expect(OpenSession.class)
                .reply(new ServerReply.SessionOpened(
                        ClientFixture.zxid(1), ClientFixture.SESSION, ClientFixture.PASSWORD, SESSION_MILLIS, 0, 10));
        ClientFixture.get(connecting);
        scene.timer.fire(FIRST_TIMING);
        return scene.server.expect(EnsembleStatus.class);
    }

    /** Answers consecutive requests, each after its delay. A series has seven. */
    private void answerAfter(TestServer.Received<EnsembleStatus> first, long... millis) {
        for (int i = 0; i < millis.length; i++) {
            TestServer.Received<EnsembleStatus> request = i == 0 ? first : scene.server.expect(EnsembleStatus.class);
            scene.timer.advance(Duration.ofMillis(millis[i]));
            request.reply(ClientFixture.status(1, Zxid.ZERO));
        }
    }

    @Test
    void busyPeerIsTimedAgainAndOnlySteadyDelaysCauseASurvey() {
        answerAfter(startTiming(), 9, 3, 40, 12, 5, 25, 7);
        answerAfter(scene.server.expect(EnsembleStatus.class), 30, 8, 4, 19, 11, 6, 22);

        await().until(() -> scene.timer.delays().contains(PAUSE));
        scene.timer.fire(PAUSE);
        TestServer.Received<EnsembleStatus> again = scene.server.expect(EnsembleStatus.class);
        assertThat(other.connectionCount()).isZero();

        answerAfter(again, 9, 3, 3, 3, 3, 4, 3);

        other.expect(EnsembleStatus.class);
    }

    @Test
    void oneDisturbedSeriesDoesNotPostponeTheSurvey() {
        answerAfter(startTiming(), 40, 58, 61, 57, 55, 41, 60);

        answerAfter(scene.server.expect(EnsembleStatus.class), 40, 41, 40, 44, 42, 40, 41);

        other.expect(EnsembleStatus.class);
    }

    @Test
    void peerThatDiesWhileItIsTimedCausesOnlyTheFailOver() {
        startTiming();

        scene.server.stop();

        other.expect(OpenSession.class);
        other.expectNothing();
        assertThat(other.connectionCount()).isEqualTo(1);
    }

    @Test
    void rejectedTimingPostponesTheSurveyOfTheOtherPeers() {
        startTiming().refuse(refused(ErrorCode.NO_AUTH, 1));

        await().until(() -> scene.timer.delays().contains(PAUSE));
        assertThat(other.connectionCount()).isZero();
    }
}
