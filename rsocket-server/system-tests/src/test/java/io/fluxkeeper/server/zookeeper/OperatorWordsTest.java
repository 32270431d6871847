package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The four-letter words that list sessions and watches, or reset statistics. */
class OperatorWordsTest {

    private FluxkeeperServer server;
    private ZooKeeper client;

    private void start(FluxkeeperServer.Builder builder) throws Exception {
        server = builder.set(ConfigKey.ZOOKEEPER_PORT, "0").start().block(SOON);
        server.ready().block(SOON);
        client = new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 40_000, event -> {});
        client.create("/mine", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.exists("/mine", true);
        client.getChildren("/", true);
    }

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        server.stop().block(SOON);
    }

    private String word(String word) throws IOException {
        return RawZooKeeper.word(server.zooKeeperAddress().orElseThrow().toString(), word, true);
    }

    @Test
    void sessionsAndWatchesAreListedInZooKeepersFormat() throws Exception {
        start(FluxkeeperServer.builder());
        String id = "0x" + Long.toHexString(client.getSessionId());
        assertThat(word("dump")).contains(id + "\t40000ms\n", "Sessions with Ephemerals (1):\n" + id + ":\n\t/mine\n");
        assertThat(word("wchc")).isEqualTo(id + "\n\t/mine\n\n");
        assertThat(word("wchp")).isEqualTo("/mine\n\t" + id + "\n\n");
    }

    @Test
    void serverAndConnectionStatisticsAreResetSeparately() throws Exception {
        start(FluxkeeperServer.builder());
        assertThat(word("srst")).isEqualTo("Server stats reset.\n");
        client.exists("/", false);
        assertThat(word("cons")).containsPattern("recved=[56],"); // a ping may count too
        assertThat(word("crst")).isEqualTo("Connection stats reset.\n");
        assertThat(word("cons")).doesNotContainPattern("recved=[2-9]");
        assertThat(word("srvr")).containsPattern("Received: [12]\n");
    }

    @Test
    void aClosedEnsembleRefusesThem() throws Exception {
        start(FluxkeeperServer.builder().set(ConfigKey.SUPER, "sasl:admin"));
        for (String word : List.of("dump", "wchc", "wchp", "srst", "crst")) {
            assertThat(word(word)).isEqualTo(word + " is not executed because only operators may run it.\n");
        }
    }

    @Test
    void oneAclHidesAllPaths() throws Exception {
        start(FluxkeeperServer.builder());
        client.create("/guarded", null, ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (String word : List.of("dump", "wchc", "wchp")) {
            assertThat(word(word)).isEqualTo(word + " is not executed because only operators may run it.\n");
        }
    }

    @Test
    void readOnlyModeAlwaysAllowsIsro() throws Exception {
        start(FluxkeeperServer.builder().set(ConfigKey.ZOOKEEPER_WORDS, "srvr").set(ConfigKey.READ_ONLY_MODE, "true"));
        assertThat(word("isro")).isEqualTo("rw");
    }

    @Test
    void aLongListSaysThatItIsTruncated() throws Exception {
        start(FluxkeeperServer.builder());
        for (int i = 0; i < 800; i++) {
            client.exists("/" + i + "x".repeat(3_000), true);
        }
        assertThat(word("wchp")).hasSizeLessThan(2_200_000).contains("The list is truncated");
    }
}
