package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.testing.FluxkeeperExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class FluxkeeperExtensionTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(3);

    @Test
    void killsAndRestartsTheLeader() {
        FluxkeeperClient client = fluxkeeper.client();
        PeerId before = fluxkeeper.ensemble().leader().orElseThrow();
        fluxkeeper.killLeader();
        client.raw().create("/after-the-leader", null).block(SOON);
        assertThat(fluxkeeper.ensemble().leader()).isPresent().get().isNotEqualTo(before);
        fluxkeeper.restartKilled();
        assertThat(fluxkeeper.ensemble().peer(before)).isPresent();
    }

    @Test
    void disconnectsAClientAndExpiresItsSession() {
        FluxkeeperClient client = fluxkeeper.client();
        client.raw().create("/of-the-session", null, CreateMode.EPHEMERAL).block(SOON);
        fluxkeeper.cutOff(client);
        await().until(() -> client.sessionStates().blockFirst(SOON) instanceof SessionState.Suspended);
        fluxkeeper.reconnect(client);
        assertThat(client.raw().exists("/of-the-session").block(SOON)).isNotNull();
        fluxkeeper.expireSession(client);
        assertThat(client.raw().exists("/of-the-session").block(SOON)).isNull();
    }

    @Test
    void canStillDisconnectClientsAfterReplacingAPeer() {
        FluxkeeperClient client = fluxkeeper.client();
        PeerId first = fluxkeeper.ensemble().peers().get(0);
        PeerId added = fluxkeeper.addPeer();
        fluxkeeper.killLeader(); // three of four are left
        fluxkeeper.restartKilled();
        fluxkeeper.removePeer(first);

        assertThat(fluxkeeper.ensemble().peers()).hasSize(3).contains(added).doesNotContain(first);
        client.raw().create("/with-other-peers", null, CreateMode.EPHEMERAL).block(SOON);
        FluxkeeperClient later = fluxkeeper.client();
        later.raw().create("/of-a-later-client", null, CreateMode.EPHEMERAL).block(SOON);
        fluxkeeper.expireSession(later);
        fluxkeeper.expireSession(client); // the client may have discovered the real addresses by now
        assertThat(client.raw().exists("/with-other-peers").block(SOON)).isNull();
    }

    @Test
    void misuseFailsWithAClearMessage() {
        assertThatThrownBy(() -> fluxkeeper.removePeer(new PeerId(9)))
                .hasMessageStartingWith("unknown peer 9; the ensemble has peers [");
        assertThatThrownBy(() -> FluxkeeperExtension.peers(0))
                .hasMessage("an ensemble must have 1 peer or more, not 0");
        FluxkeeperClient client = fluxkeeper.client();
        fluxkeeper.close(client);
        assertThatThrownBy(() -> fluxkeeper.cutOff(client))
                .hasMessage("the client is closed, or was not created by this extension");
        assertThatThrownBy(() -> FluxkeeperExtension.peers(1).client())
                .hasMessage("the ensemble runs only during a test: annotate the field with @RegisterExtension");
    }
}
