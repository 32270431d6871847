package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests SASL tokens that are pipelined with other requests. */
class SaslOrderTest {
    private static final int AUTHENTICATION_XID = -4;
    private static final int AUTH_FAILED = -115;

    private FluxkeeperServer server;
    private String address;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Path jaas = directory.resolve("jaas.conf");
        Files.writeString(jaas, "Server { any.Module required user_anna=\"secret\"; };");
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.JAAS, jaas.toString())
                .start()
                .block(SOON);
        server.ready().block(SOON);
        address = server.zooKeeperAddress().orElseThrow().toString();
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    private static void token(RawZooKeeper client, int xid, String token) throws IOException {
        client.send(out -> {
            out.writeInt(xid);
            out.writeInt(OpCode.SASL);
            RawZooKeeper.string(out, token);
        });
    }

    @Test
    void saslTokenIsAnsweredInRequestOrder() throws IOException {
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.connect(RawZooKeeper.SESSION_MILLIS);
            client.setData(1, "/", "changed"); // this write waits for the disk
            token(client, 2, "");
            client.getData(3, "/");
            for (int xid = 1; xid <= 3; xid++) {
                RawZooKeeper.Header answer = client.take();
                assertThat(answer.xid()).isEqualTo(xid);
                assertThat(answer.error()).isZero();
                assertThat(answer.bodyBytes()).isPositive();
            }
        }
    }

    @Test
    void requestsAfterAnInvalidTokenAreNotAnswered() throws IOException {
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.connect(RawZooKeeper.SESSION_MILLIS);
            token(client, 1, "");
            token(client, 2, "username=\"anna\"");
            client.getData(3, "/");
            assertThat(client.take().error()).isZero();
            assertThat(client.take())
                    .satisfies(answer -> assertThat(answer.xid()).isEqualTo(2))
                    .satisfies(answer -> assertThat(answer.error()).isEqualTo(AUTH_FAILED));
            assertThat(client.take().xid()).isEqualTo(AUTHENTICATION_XID);
            assertThat(client.isOver()).isTrue();
        }
    }
}
