package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what a client does when it cannot time the peer that it is connected to. */
class PeerDistancesIT {
    private static final Duration FIRST_TIMING = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private final ClientFixture scene = new ClientFixture(2);
    private final TestServer other = scene.servers.get(1);

    @AfterEach
    void close() {
        scene.close();
    }

    private TestServer.Received<EnsembleStatus> startTiming() {
        scene.server.scriptStatusRequests();
        scene.connect();
        scene.timer.fire(FIRST_TIMING);
        return scene.server.expect(EnsembleStatus.class);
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
