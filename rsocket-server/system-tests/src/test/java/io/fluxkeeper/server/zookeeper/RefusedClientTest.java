package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that clients that are denied a session, or the session they ask for, fail or reconnect as with ZooKeeper. */
class RefusedClientTest {

    private final BlockingQueue<KeeperState> states = new LinkedTransferQueue<>();
    private FluxkeeperServer server;
    private String address;

    @BeforeEach
    void start() {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        address = server.zooKeeperAddress().orElseThrow().toString();
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    private KeeperState nextState() throws InterruptedException {
        return states.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void clientAtTheSessionLimitGetsASessionOnceOneIsFree() throws Exception {
        FluxkeeperClient operator = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        // This client's session counts too.
        operator.admin().changeSettings(Map.of("sessionsMax", 2L)).block(SOON);
        ZooKeeper first = new ZooKeeper(address, 10_000, event -> states.add(event.getState()));
        assertThat(nextState()).isEqualTo(KeeperState.SyncConnected);
        try (RawZooKeeper refused = new RawZooKeeper(address)) {
            assertThat(refused.isSentAway()).isTrue();
        }
        ZooKeeper second = new ZooKeeper(address, 10_000, event -> states.add(event.getState()));
        first.close();
        assertThat(List.of(nextState(), nextState()))
                .containsExactlyInAnyOrder(KeeperState.Closed, KeeperState.SyncConnected);
        second.close();
        operator.close().block(SOON);
    }

    @Test
    void saslClientGetsAuthFailed() throws Exception {
        Configuration before = Configuration.getConfiguration();
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {
                    new AppConfigurationEntry(
                            DigestLoginModule.class.getName(),
                            LoginModuleControlFlag.REQUIRED,
                            Map.of("username", "user", "password", "secret"))
                };
            }
        });
        try {
            ZKClientConfig config = new ZKClientConfig();
            config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "OfThisTest"); // so other clients skip SASL
            config.setProperty("zookeeper.fips-mode", "false"); // FIPS mode disables DIGEST-MD5
            ZooKeeper client = new ZooKeeper(address, 10_000, event -> states.add(event.getState()), config);
            assertThat(nextState()).isEqualTo(KeeperState.SyncConnected);
            assertThat(nextState()).isEqualTo(KeeperState.AuthFailed);
            assertThat(client.getState()).isEqualTo(ZooKeeper.States.AUTH_FAILED);
            client.close();
        } finally {
            Configuration.setConfiguration(before);
        }
    }
}
