package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;

/** Tests {@code /zookeeper/config}, from which Curator discovers an ensemble's servers. */
class ConfigZnodeTest {
    private static final Pattern SERVER =
            Pattern.compile("server\\.(\\d+)=(\\S+?):(\\d+):(\\d+):participant;(\\S+):(\\d+)");

    @Test
    void eachServerHasTwoDifferentPortsForPeersAndItsOwnForClients() {
        String one = ConfigZnode.with("", new PeerId(1), new HostPort("one", 2181), false);
        String both = ConfigZnode.with(one, new PeerId(2), new HostPort("two", 1), false);

        Matcher servers = SERVER.matcher(both);
        int found = 0;
        while (servers.find()) {
            found++;
            assertThat(servers.group(3)).as("ZooKeeper refuses equal ones").isNotEqualTo(servers.group(4));
            assertThat(servers.group(5)).isEqualTo(servers.group(2));
        }
        assertThat(found).isEqualTo(2);
        assertThat(both).contains(";one:2181", ";two:1", "version=2");
    }

    @Test
    void peerWithoutAnAdvertisedAddressIsRemoved() {
        String one = ConfigZnode.with("", new PeerId(1), new HostPort("one", 2181), false);
        String both = ConfigZnode.with(one, new PeerId(2), new HostPort("two", 2181), false);

        assertThat(ConfigZnode.with(both, new PeerId(1), null, false))
                .contains(";two:2181", "version=3")
                .doesNotContain("one");
        assertThat(ConfigZnode.with(one, new PeerId(2), null, false)).isEqualTo(one);
    }

    @Test
    void formerMemberIsRemoved() {
        String one = ConfigZnode.with("", new PeerId(1), new HostPort("one", 2181), false);
        String both = ConfigZnode.with(one, new PeerId(12), new HostPort("twelve", 2181), false);

        assertThat(ConfigZnode.without(both, Set.of(new PeerId(12))))
                .contains(";twelve:2181", "version=3")
                .doesNotContain("one");
        assertThat(ConfigZnode.without(both, Set.of(new PeerId(1), new PeerId(12))))
                .isEqualTo(both);
        assertThat(ConfigZnode.without(both, null)).isEqualTo(both);
    }

    @Test
    void clientsAreToldTheAdvertisedAddress() throws Exception {
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.ZOOKEEPER_ADVERTISED, "127.0.0.1:12181")
                .start()
                .block(SOON);
        try (ZooKeeper client =
                new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 10_000, event -> {})) {
            await().ignoreExceptionsInstanceOf(KeeperException.ConnectionLossException.class) // during startup
                    .untilAsserted(() -> assertThat(new String(client.getConfig(false, null), UTF_8))
                            .contains("participant;127.0.0.1:12181\n"));
        } finally {
            server.stop().block(SOON);
        }
    }

    @Test
    void unchangedEntryIsNotRewritten() {
        String text = ConfigZnode.with("", new PeerId(1), new HostPort("one", 2181), false);

        assertThat(ConfigZnode.with(text, new PeerId(1), new HostPort("one", 2181), false))
                .isEqualTo(text);
    }
}
