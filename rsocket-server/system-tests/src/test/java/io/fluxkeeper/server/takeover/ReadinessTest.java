package io.fluxkeeper.server.takeover;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.takeover.FakeSite.ZXID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence.Stage;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerSupervisor;
import io.fluxkeeper.server.runtime.RunningPeer;
import io.fluxkeeper.server.tls.Certificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What "ready" says about the running ensemble, and what follows it. */
class ReadinessTest {
    private static final String READY = "ready to take over";
    private static final String CALLED_OFF = "not ready: ZooKeeper stopped while the peers were not ready";

    @TempDir
    private Path directory;

    private static void assertNobodyFencesAfterTheStop(FakeSite site) {
        site.stopServers();
        await().during(Duration.ofSeconds(1))
                .until(() -> site.ids.stream()
                        .allMatch(id -> Files.notExists(site.fence(id).file())));
    }

    @Test
    void onlyHoldersOfTheSecretTakePartOrSeeTheState() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret());
        Path foreign = Files.writeString(directory.resolve("foreign"), Certificates.newSecret());
        try (FakeSite site = new FakeSite(directory, 3)) {
            for (int id : site.ids) {
                site.text(id)
                        .set(ConfigKey.SECRET, (id == 3 ? foreign : secret).toString())
                        .set(ConfigKey.INSECURE, "zookeeper");
            }
            site.standBy();

            await().untilAsserted(() -> assertThat(site.status(1, client -> client.secretFile(secret)))
                    .contains("not ready", "peers [3]"));
            assertThat(site.status(3, client -> client.secretFile(foreign))).contains("not ready", "peers [1, 2]");
            assertThat(site.status(1)).contains("requires TLS");
            assertThat(site.status(1, client -> client.tls(secret))).endsWith("see its log");
            assertThat(site.status(1, client -> client.tls(secret).secretFile(foreign)))
                    .endsWith("see its log");
            try (Socket stranger = new Socket("127.0.0.1", site.reportPorts().getFirst())) {
                stranger.getOutputStream().write('\n');
                assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            }
            assertNobodyFencesAfterTheStop(site);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0x5_0000_0001L, ZXID + 1})
    void aServerWithAnotherEnsemblesDataBlocksTheTakeOver(long staleZxid) throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.stopLeader();
            site.write(3, staleZxid, new DataTree(), Map.of());
            site.standBy();
            site.awaitStatus("not ready: servers [3] do not serve, but have a later epoch or zxid");
            assertNobodyFencesAfterTheStop(site);
        }
    }

    @Test
    void aServerOutsideTheLastQuorumCannotWinEvenIfThePeersWereReadyBefore() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            List<Future<ServerConfig>> peers = site.standBy();
            site.awaitStatus(READY);
            site.stopLeader();
            site.awaitStatus(READY, "servers [1, 2]");
            site.server(1).close();
            site.awaitStatus("not ready: ZooKeeper has no quorum", "stopping servers [2] still starts the take-over");
            site.write(3, 0x5_0000_0001L, new DataTree(), Map.of());
            site.stopServers();
            peers.forEach(peer -> assertThat(peer).succeedsWithin(SOON));
            assertThat(site.fence(2).stage()).isEqualTo(Stage.SOURCE);
            assertThat(site.fence(3).stage()).isEqualTo(Stage.FENCED);
        }
    }

    @Test
    void aLaterCheckThatFailsCallsTheTakeOverOff() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.text(1).set(ConfigKey.CONNECTIONS_MAX, "10");
            site.standBy();
            site.awaitStatus(READY);
            site.server(2).connections = 11;
            site.awaitStatus("not ready: peers [1] cannot hold");
            assertThat(site.status(1)).doesNotContain("still starts");

            site.stopServers();

            site.awaitStatus(CALLED_OFF);
            assertNobodyFencesAfterTheStop(site);
        }
    }

    /** A server that is being stopped answers some questions, and not the next. */
    @Test
    void aLaterCheckThatCannotBeMadeLeavesTheTakeOverOn() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            List<Future<ServerConfig>> peers = site.standBy();
            site.awaitStatus(READY);
            site.server(2).version = "custom";
            site.awaitStatus("not ready", "not checked: [", "still starts the take-over");

            site.stopServers();

            peers.forEach(peer -> assertThat(peer).succeedsWithin(SOON));
        }
    }

    @Test
    void filesThatAreRepairedAfterTheStopStartNoTakeOver() throws IOException {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.standBy();
            site.awaitStatus(READY);
            Path moved = Files.move(site.files(1), directory.resolve("moved"));
            site.awaitStatus("not ready: see the logs");
            site.stopServers();

            Files.move(moved, site.files(1));

            site.awaitStatus(CALLED_OFF);
        }
    }

    @Test
    void aTakeOverThatWasCalledOffIsOnAgainOnceTheChecksPass() throws IOException {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.server(1).version = "custom";
            Future<ServerConfig> peer = site.standBy().getFirst();
            site.awaitStatus("not ready", "not checked: [peers, version]");
            site.server(1).version = "3.9.7";
            site.awaitStatus(READY);
            site.stopServers();
            assertThat(peer).succeedsWithin(SOON);
        }
    }

    /** The peer's fence is not complete, because the peer has never served. Peer 3 has won the election. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, true", "3, false"})
    void aPeerThatIsEmptiedBeforeItServesJoinsTheOthers(int emptied, boolean othersRestart) throws Exception {
        try (FakeSite site = new FakeSite(directory, 3)) {
            List<TakeOver> takeOvers = site.ids.stream().map(site::takeOver).toList();
            List<Future<ServerConfig>> peers = site.ids.stream()
                    .map(id -> site.standBy(id, takeOvers.get(id - 1)))
                    .toList();
            site.awaitStatus(READY);
            site.stopServers();
            peers.forEach(peer -> assertThat(peer).succeedsWithin(SOON));
            takeOvers.get(emptied - 1).close();
            Path data = Files.createDirectories(peers.get(emptied - 1).get().data());
            Files.move(data, directory.resolve("emptied"));
            for (int id : site.ids.stream().filter(id -> id != emptied).toList()) {
                takeOvers.get(id - 1).complete();
                if (othersRestart) {
                    takeOvers.get(id - 1).close();
                    Path served =
                            Files.createDirectories(peers.get(id - 1).get().data());
                    Files.write(served.resolve("journal.0"), new byte[0]);
                    assertThat(site.standBy(id, site.takeOver(id))).succeedsWithin(SOON);
                }
            }

            Future<ServerConfig> restarted = site.standBy(emptied, site.takeOver(emptied));

            assertThat(restarted).succeedsWithin(SOON);
            assertThat(restarted.get().found()).hasSize(emptied == 1 ? 2 : 3);
            assertThat(new Staging(restarted.get()).hasPeerData()).isFalse();
            assertThat(site.fence(emptied).stage()).isEqualTo(Stage.COMPLETE);
        }
    }

    @Test
    void aFencedPeerThatReachesNobodySaysHowToTellWhetherThePeersHaveServed() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.stopServers();
            site.fence(3).write(Stage.FENCED);
            Future<ServerConfig> _ = site.standBy(3, site.takeOver(3));

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(site.status(3))
                            .contains("peers [1, 2] are unreachable", "ends with COMPLETE", "without --take-over"));
        }
    }

    @Test
    void aPeerThatWasReadyBeforeTheEnsembleWasRebuiltStartsNoTakeOver() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            List<Future<ServerConfig>> peers = site.standBy();
            site.awaitStatus(READY);
            site.stopPeer(1);
            site.stopPeer(2);
            site.stopServers();
            for (int id : List.of(1, 2)) {
                Files.move(site.files(id), directory.resolve("old-" + id));
                Files.createDirectory(site.files(id));
                site.write(id, ZXID - 1, new DataTree(), Map.of());
                Future<ServerConfig> _ = site.standBy(id, site.takeOver(id));
            }
            // The last quorum that peer 3 saw may lack the peer that stopped first, so the ids vary.
            site.awaitStatus("not ready: servers [", "] have lost transactions", "start ZooKeeper to give up");
            assertNobodyFencesAfterTheStop(site);
            assertThat(peers.get(2)).isNotDone();
        }
    }

    @Test
    void aServerThatDoesNotAnswerBlocksTheTakeOver() throws IOException {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.server(1).mode = FakeZooKeeper.FULL;
            site.standBy();
            site.awaitStatus("not ready: servers [1] run, but", "maxClientCnxns");
            assertNobodyFencesAfterTheStop(site);
        }
    }

    private static void logCreates(Path files, String... paths) throws IOException {
        try (FileTxnLog log = new FileTxnLog(files.toFile())) {
            for (int i = 1; i <= paths.length; i++) {
                TxnHeader header = new TxnHeader(1, i, ZXID + i, 0, ZooDefs.OpCode.create);
                CreateTxn create = new CreateTxn(paths[i - 1], null, ZooDefs.Ids.OPEN_ACL_UNSAFE, false, i);
                log.append(new Request(1, i, ZooDefs.OpCode.create, header, create, ZXID + i));
            }
            log.commit();
        }
    }

    /** Writes three transactions, and damages the second. */
    private static void writeDamagedLog(Path files) throws IOException {
        logCreates(files, "/znode-1", "/znode-2", "/znode-3");
        Path file = files.resolve("log." + Long.toHexString(ZXID + 1));
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(1_000); // without most of the padding
        }
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("/znode-2")] ^= 1;
        Files.write(file, bytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedLogIsFoundBeforeTheFence(boolean down) throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.write(3, ZXID + 3, new DataTree(), Map.of());
            writeDamagedLog(site.files(1));
            if (down) {
                site.server(1).close();
            }
            site.standBy();
            site.awaitStatus("not ready: see the logs of peers [1]");
            assertNobodyFencesAfterTheStop(site);
        }
    }

    @Test
    void aZnodeThatAppearsJustBeforeTheStopIsFoundBeforeTheFence() throws Exception {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.standBy();
            site.awaitStatus(READY);
            logCreates(site.files(1), "/zookeeper/users");
            assertNobodyFencesAfterTheStop(site);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {FakeZooKeeper.NOT_SERVING, FakeZooKeeper.FROZEN, "read-only"})
    void zooKeeperMustHaveAQuorum(String mode) throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.server(1).mode = mode;
            site.server(2).mode = mode;
            site.standBy();
            site.awaitStatus("not ready: ZooKeeper has no quorum");
            site.server(2).mode = "follower";
            site.awaitStatus(READY);
        }
    }

    @Test
    void everyPeerMustHoldTheWatchesOfTheBusiestServer() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.text(1).set(ConfigKey.WATCH_BYTES_MAX, "1MiB");
            site.server(2).watches = 50_000;
            site.standBy();
            site.awaitStatus("not ready: peers [1] cannot hold ZooKeeper's clients");
            assertNobodyFencesAfterTheStop(site);
        }
    }

    @Test
    void aCheckThatCannotBeMadeBlocksTheTakeOverAndIsNamed() throws IOException {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.server(1).watches = -1;
            site.standBy();
            site.awaitStatus("not ready: peers [1] cannot make every check", "not checked: [peers, watches]");
            assertThat(site.status(1)).startsWith("on standby: not ready");
            assertNobodyFencesAfterTheStop(site);
        }
    }

    @ParameterizedTest
    @CsvSource({"3.8.3, true", "3.8.4, false"})
    void existsKeepsTheRuleOfTheSource(String version, boolean open) throws Exception {
        try (FakeSite site = new FakeSite(directory, 1)) {
            DataTree tree = new DataTree();
            List<ACL> writeOnly = Arrays.asList(new ACL(ZooDefs.Perms.WRITE, ZooDefs.Ids.ANYONE_ID_UNSAFE));
            tree.createNode("/secret", new byte[1], writeOnly, 0, -1, 0, 0);
            site.write(1, ZXID + 1, tree, Map.of());
            site.server(1).version = version;
            TakeOver takeOver = site.takeOver(1);
            Future<ServerConfig> installed = site.standBy(1, takeOver);
            site.awaitStatus(READY);
            site.stopServers();
            ServerConfig config = installed.get();
            PeerSupervisor peer = new PeerSupervisor(
                    () -> new RunningPeer(config, takeOver.components(PeerAssembly::new), null, null, () -> {}), false);
            peer.serving().get();
            try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + site.clientPort(1), 30_000, event -> {})) {
                assertThatThrownBy(() -> client.getData("/secret", false, null))
                        .isInstanceOf(KeeperException.NoAuthException.class);
                assertThatThrownBy(() -> client.exists("/zookeeper/users/a", false))
                        .isInstanceOf(KeeperException.NoAuthException.class);
                if (open) {
                    CountDownLatch changed = new CountDownLatch(1);
                    assertThat(client.exists("/secret", event -> changed.countDown()))
                            .isNotNull();
                    client.setData("/secret", null, -1);
                    assertThat(changed.await(SOON.toSeconds(), TimeUnit.SECONDS))
                            .isTrue();
                } else {
                    assertThatThrownBy(() -> client.exists("/secret", false))
                            .isInstanceOf(KeeperException.NoAuthException.class);
                }
            } finally {
                peer.end(RunningPeer::stop);
                peer.terminated().get();
            }
        }
    }

    @Test
    void aRunningServerWhoseFilesAreNotMountedIsNotMistakenForADeletedOne() throws IOException {
        try (FakeSite site = new FakeSite(directory, 3)) {
            Files.move(site.dataDir(1), directory.resolve("elsewhere"));
            assertThat(site.standBy(1, site.takeOver(1)))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining(site.dataDir(1) + " has no myid");
        }
    }

    @Test
    void anEmptyPeerRejoinsAfterZooKeepersDirectoryIsDeleted() throws Exception {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.stopServers();
            for (int id : site.ids) {
                Files.move(site.dataDir(id), directory.resolve("deleted-" + id));
            }
            Files.createDirectory(site.dataDir(2)); // a mount point stays
            List<Future<ServerConfig>> peers = site.standBy();
            assertThat(peers.get(0).get().found()).containsExactly(new PeerId(2), new PeerId(3));
            assertThat(peers.get(1).get().found()).hasSize(3);
        }
    }
}
