package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that a client reports when it is pointed at a peer's port other than the client port. */
class WrongPortTest {

    private static EmbeddedEnsemble ensemble;
    private static FluxkeeperServer peer;

    @BeforeAll
    static void start() {
        ensemble = EmbeddedEnsemble.start(2, each -> each.set(ConfigKey.WEBSOCKET_PORT, "0"))
                .block(SOON);
        peer = ensemble.peer(ensemble.peers().get(0)).orElseThrow();
    }

    @AfterAll
    static void stop() {
        ensemble.close().block(SOON);
    }

    private static void expect(HostPort port, String why) {
        assertThatThrownBy(() -> FluxkeeperClient.builder()
                        .addresses(port.toString())
                        .requestTimeout(Duration.ofSeconds(30))
                        .connect()
                        .block(SOON))
                .isInstanceOf(NotReachableException.class)
                .hasMessageEndingWith(why);
    }

    @Test
    void connectingToThePeerPortGivesAClearError() {
        expect(peer.peerAddress().orElseThrow(), "this is the peer port; connect to the client port instead");
    }

    @Test
    void connectingToTheWebSocketPortGivesAClearError() {
        expect(
                peer.webSocketAddress().orElseThrow(),
                "the server speaks another protocol; check that this is the client port");
    }
}
