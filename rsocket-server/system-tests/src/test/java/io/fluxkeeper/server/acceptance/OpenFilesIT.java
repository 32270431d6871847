package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OpenFilesIT extends Installation {
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void clientsAreRefusedBeforeTheJournalRunsOutOfFiles() throws Exception {
        int zooKeeperPort = port();
        LaunchedPeer peer = peer().set("zookeeper.clientPort", zooKeeperPort)
                .set("limits.connectionsPerAddressMax", 0)
                .withOpenFilesMax(1_024)
                .start();
        assertThat(peer.log()).contains("the limit on open files (ulimit -n) is 1024");
        ApiClient api = peer.api();
        api.create("/before", 1);

        for (int i = 0; i < 1_100; i++) {
            sockets.add(new Socket("127.0.0.1", i % 2 == 0 ? zooKeeperPort : peer.clientPort));
        }
        // More than two journal segments, each of which is a new file.
        for (int i = 0; i < 40; i++) {
            api.create("/large-" + i, 1_000_000);
        }

        assertThat(peer.metric("fluxkeeper_serving")).isOne();
        assertThat(peer.log()).contains("limit of 1024 open files").doesNotContain("Too many open files");
    }

    @Test
    void silentConnectionsCountTowardsTheLimitOfTheirAddress() throws Exception {
        LaunchedPeer peer = peer().set("limits.connectionsPerAddressMax", 50).start();

        for (int i = 0; i < 200; i++) {
            sockets.add(new Socket("127.0.0.1", peer.clientPort));
        }

        await().until(() -> peer.metric("fluxkeeper_client_closed_before_setup_total") >= 150
                || peer.metric("fluxkeeper_client_handshakes") > 50);
        assertThat(peer.metric("fluxkeeper_client_handshakes")).isLessThanOrEqualTo(50);
    }
}
