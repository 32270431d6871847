package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator moves a share of one peer's ZooKeeper clients to the others. */
@Tag("slow")
class ShedClientsIT extends Installation {
    private static final int CLIENTS = 8;

    private final List<Integer> ports = new ArrayList<>();

    @Test
    void theShareMovesWithItsSessionsAndWatches() throws Exception {
        List<LaunchedPeer> peers = startThree(this::withZooKeeperPort);
        LaunchedPeer crowded = peers.get(0);
        CountDownLatch notified = new CountDownLatch(CLIENTS);
        List<ZooKeeper> clients = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                ZooKeeper client = new ZooKeeper(address(0), 40_000, event -> {}, false, new InOrder(ports));
                clients.add(client);
                client.create("/client-" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                client.addWatch(
                        "/flag",
                        event -> {
                            if (event.getType() == EventType.NodeCreated) {
                                notified.countDown();
                            }
                        },
                        AddWatchMode.PERSISTENT);
            }
            crowded.api();

            assertThat(shed(crowded, "percent=25", token(crowded)).body()).contains("{\"closed\":2,\"of\":8}");

            await().until(() -> peers.get(1).metric("fluxkeeper_client_connections") == 2
                    && clients.stream().allMatch(client -> client.getState().isConnected()));
            for (int i = 0; i < CLIENTS; i++) {
                assertThat(clients.get(i).exists("/client-" + i, false).getEphemeralOwner())
                        .isEqualTo(clients.get(i).getSessionId());
            }
            assertThat(crowded.metric("fluxkeeper_client_connections"))
                    .as("six ZooKeeper clients and the native one")
                    .isEqualTo(7);
            clients.get(0).create("/flag", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(notified.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            for (ZooKeeper client : clients) {
                client.close();
            }
        }
        peers.subList(1, 3).forEach(LaunchedPeer::kill);
        await().until(() -> crowded.metric("fluxkeeper_serving") == 0);
        assertThat(shed(crowded, "percent=25", token(crowded)).statusCode()).isEqualTo(503);
    }

    @Test
    void refusesStrangersWrongSharesAndAPeerThatIsAlone() throws Exception {
        LaunchedPeer alone = withZooKeeperPort(peer()).start();

        assertThat(shed(alone, "percent=50", "wrong").statusCode()).isEqualTo(401);
        for (String query : List.of("", "percent=0", "percent=101", "percent=0.5", "percent=5&share=5")) {
            assertThat(shed(alone, query, token(alone)).statusCode()).as(query).isEqualTo(400);
        }
        assertThat(shed(alone, "percent=50", token(alone)).body()).contains("no other peer serves");
    }

    private LaunchedPeer withZooKeeperPort(LaunchedPeer peer) {
        ports.add(port());
        return peer.set("zookeeper.clientPort", ports.get(ports.size() - 1));
    }

    private String address(int peer) {
        return "127.0.0.1:" + ports.get(peer);
    }

    private static String token(LaunchedPeer peer) throws Exception {
        return Files.readString(peer.data.resolve("operator.token")).strip();
    }

    private static HttpResponse<String> shed(LaunchedPeer peer, String query, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + peer.adminPort + "/connections/shed?" + query))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Tries the peers in turn, like ZooKeeper's own provider, but without shuffling them first. */
    private static final class InOrder implements HostProvider {
        private final List<Integer> ports;
        private int attempts;

        InOrder(List<Integer> ports) {
            this.ports = ports;
        }

        @Override
        public int size() {
            return ports.size();
        }

        @Override
        public InetSocketAddress next(long spinDelay) {
            return new InetSocketAddress("127.0.0.1", ports.get(attempts++ % ports.size()));
        }

        @Override
        public void onConnected() {}

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
            return false;
        }
    }
}
