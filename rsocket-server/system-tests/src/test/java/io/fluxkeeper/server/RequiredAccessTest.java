package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a peer that admits only authenticated users and operators, with one user configured as an operator. */
@Tag("slow")
class RequiredAccessTest {

    @TempDir
    private Path data;

    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private FluxkeeperServer server;

    @BeforeEach
    void start() throws Exception {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.DATA, data.toString())
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.REQUIRED, "user")
                .set(ConfigKey.SUPER, "user:anna")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        FluxkeeperClient operator =
                client("super", Files.readString(data.resolve("operator.token")).strip());
        operator.admin().users().add("anna", "secret").block(SOON);
        operator.admin().users().add("bert", "secret").block(SOON);
    }

    @AfterEach
    void stop() {
        clients.forEach(client -> client.close().block(SOON));
        server.stop().block(SOON);
    }

    private FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().addresses(server.clientAddress().toString());
    }

    private FluxkeeperClient client(String scheme, String proof) {
        FluxkeeperClient client =
                builder().authenticate(scheme, proof).connect().block(SOON);
        clients.add(client);
        return client;
    }

    @Test
    void clientsNotAuthenticatedAsAUserAreRejected() {
        for (FluxkeeperClientBuilder other :
                List.of(builder(), builder().withoutSession(), builder().authenticate("digest", "anna:secret"))) {
            assertThatThrownBy(() -> other.connect().block(SOON))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("access.required");
        }
        client("user", "bert:secret").raw().get("/").block(SOON);
    }

    @Test
    void usersSeeTheStatusOfAllPeersAndOthersDoNot() {
        PeerStatus asBert = builder()
                .authenticate("user", "bert:secret")
                .statusOfAllPeers(SOON)
                .blockLast(SOON);
        PeerStatus asNobody = builder().statusOfAllPeers(SOON).blockLast(SOON);

        assertThat(asBert.failure()).isNull();
        assertThat(asBert.status().serving()).isTrue();
        assertThat(asNobody.status()).isNull();
    }

    @Test
    void aUserThatTheConfigurationNamesIsAnOperator() {
        FluxkeeperClient anna = client("user", "anna:secret");
        assertThat(anna.whoAmI().block(SOON)).contains(Identity.SUPER);
        anna.admin().changeSettings(Map.of("enforceAcls", 0L)).block(SOON);
        FluxkeeperClient bert = client("user", "bert:secret");
        assertThatThrownBy(() ->
                        bert.admin().changeSettings(Map.of("ephemeralsMax", 5L)).block(SOON))
                .hasMessageContaining("operator");
    }

    @Test
    void clientsOfZooKeeperThatDoNotAuthenticateCannotUseUpTheSessions() throws Exception {
        clients.get(0).admin().changeSettings(Map.of("sessionsMax", 16L)).block(SOON);
        HostPort address = server.zooKeeperAddress().orElseThrow();
        byte[] connect = ByteBuffer.allocate(48)
                .putInt(44)
                .putInt(0)
                .putLong(0)
                .putInt(40_000)
                .putLong(0)
                .putInt(16)
                .array();
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < 24; i++) {
                Socket socket = new Socket(address.host(), address.port());
                strangers.add(socket);
                socket.setSoTimeout((int) SOON.toMillis());
                socket.getOutputStream().write(connect);
                if (i % 3 != 0) {
                    assertThat(socket.getInputStream().read())
                            .as("the answer to stranger %d", i)
                            .isZero();
                }
                if (i % 3 != 1) {
                    socket.close();
                }
            }

            client("user", "anna:secret").raw().create("/a", null).block(SOON);
            try (ZooKeeper bert = new ZooKeeper(address.toString(), 10_000, event -> {})) {
                bert.addAuthInfo("user", "bert:secret".getBytes(StandardCharsets.UTF_8));
                assertThat(bert.exists("/a", false)).isNotNull();
            }
        } finally {
            for (Socket socket : strangers) {
                socket.close();
            }
        }
    }

    @Test
    void zooKeeperClientsAreToldThatAuthenticationIsRequired() throws Exception {
        String address = server.zooKeeperAddress().orElseThrow().toString();
        try (ZooKeeper nobody = new ZooKeeper(address, 10_000, event -> {});
                ZooKeeper bert = new ZooKeeper(address, 10_000, event -> {})) {
            assertThatThrownBy(() -> nobody.getData("/", false, null))
                    .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
            bert.addAuthInfo("user", "bert:secret".getBytes(StandardCharsets.UTF_8));
            assertThat(bert.getChildren("/", false)).contains("zookeeper");
        }
    }
}
