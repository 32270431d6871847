package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.Launcher;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ZooKeeper's clients and probes in the versions that are deployed, and a peer that was converted from ZooKeeper. */
@Tag("slow")
class OlderClientsIT extends Installation {
    private final List<Integer> zooKeeperPorts = new ArrayList<>();

    private LaunchedPeer withZooKeeperPort(LaunchedPeer peer) {
        int port = port();
        zooKeeperPorts.add(port);
        return peer.set("zookeeper.clientPort", port);
    }

    private String connectString() {
        return zooKeeperPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private String olderClient(String curator, String zooKeeper, String task, String chroot) throws Exception {
        try (Stream<Path> jars = Files.list(Path.of("system-tests/target/older-clients"))) {
            String older = jars.map(Path::toString)
                    .filter(jar -> jar.endsWith(curator + ".jar") || jar.endsWith(zooKeeper + ".jar"))
                    .collect(Collectors.joining(File.pathSeparator));
            String output = run(
                            Launcher.jdkTool("java"),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            older + File.pathSeparator + System.getProperty("java.class.path"),
                            OlderClient.class.getName(),
                            task,
                            connectString() + chroot)
                    .output();
            assertThat(output).contains("client " + zooKeeper);
            return output;
        }
    }

    private void change(LaunchedPeer peer, String setting) {
        await().until(() -> fluxkeeper(
                                "-c",
                                peer.address(),
                                "--token-file",
                                peer.data.resolve("operator.token"),
                                "settings",
                                setting)
                        .code()
                == 0);
    }

    @Test
    void curatorKeepsItsChrootAfterAnExpiry() throws Exception {
        List<LaunchedPeer> peers = startThree(this::withZooKeeperPort);
        try (ZooKeeper holder = new ZooKeeper(connectString(), 40_000, event -> {})) {
            for (String path : List.of("/shop", "/shop/lock")) {
                holder.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            holder.create("/shop/lock/lock-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            assertThat(olderClient("5.2.0", "3.6.3", "lock", "/shop")).contains("acquired false");
            assertThat(olderClient("5.5.0", "3.7.1", "lock", "/shop")).contains("acquired false");
        }
        assertThat(peers.get(0).log()).doesNotContain("lose their chroot");
    }

    @Test
    void anEnsembleThatAdvertisesContinuesAndWarns() throws Exception {
        LaunchedPeer first = startThree(peer -> withZooKeeperPort(peer).set("zookeeper.advertised", "auto"))
                .get(0);
        assertThat(exchange("mntr", zooKeeperPorts.get(0)))
                .containsPattern("zk_peer_state\t(leading|following) - broadcast\n");
        first.stop();
        withZooKeeperPort(first).unset("zookeeper.advertised").start();
        await().until(() -> first.log().contains("lose their chroot"));
        await().until(() -> fluxkeeper("-c", first.address(), "get", "/zookeeper/config")
                .output()
                .contains(";127.0.0.1:" + zooKeeperPorts.get(3)));
    }

    @Test
    void anOlderClientUnderstandsOurLimits() throws Exception {
        change(withZooKeeperPort(peer()).start(), "ephemeralsMax=0");
        assertThat(olderClient("5.2.0", "3.6.3", "limit", "")).contains("refused BADARGUMENTS");
    }

    @Test
    void aTimeoutEqualToTheDefaultApplies() throws Exception {
        change(withZooKeeperPort(peer()).start(), "sessionTimeoutMillisMax=60000");
        try (ZooKeeper client = new ZooKeeper(connectString(), 90_000, event -> {})) {
            client.exists("/", false);
            assertThat(client.getSessionTimeout()).isEqualTo(60_000);
        }
    }

    @Test
    @ChecksKeys("zookeeper.strictAccess")
    void aConvertedPeerRevealsWhatZooKeeperDid() throws Exception {
        Path zooCfg = Files.writeString(directory.resolve("zoo.cfg"), "clientPort=2181");
        assertThat(fluxkeeper("server", "import-zookeeper", zooCfg).output()).contains("  strictAccess: false\n");
        change(
                withZooKeeperPort(peer())
                        .set("zookeeper.strictAccess", false)
                        .set("access.super", "sasl:admin")
                        .start(),
                "enforceAcls=1");
        List<String> seen = new CopyOnWriteArrayList<>();
        try (ZooKeeper client = new ZooKeeper(connectString(), 30_000, event -> {})) {
            client.create("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.addWatch("/a", event -> seen.add(event.getPath()), AddWatchMode.PERSISTENT_RECURSIVE);
            client.create(
                    "/a/closed",
                    null,
                    Collections.singletonList(new ACL(ZooDefs.Perms.CREATE, ZooDefs.Ids.ANYONE_ID_UNSAFE)),
                    CreateMode.PERSISTENT);
            client.create("/a/closed/open", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            await().untilAsserted(() -> assertThat(seen).containsExactly("/a/closed/open"));
            assertThat(client.getAllChildrenNumber("/a")).isEqualTo(2);
            assertThat(exchange("cons", zooKeeperPorts.get(0))).contains(Long.toHexString(client.getSessionId()));
            assertThat(exchange("stat", zooKeeperPorts.get(0))).contains("Clients:", "/127.0.0.1:");
        }
    }
}
