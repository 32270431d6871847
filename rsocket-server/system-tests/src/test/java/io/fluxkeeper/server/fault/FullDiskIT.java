package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** Tests packaged servers whose disks fill up. Each gets its own small file system, if the machine allows it. */
@Tag("slow")
class FullDiskIT {
    private static final int SMALL_MIB = 96;
    private static final int LARGE_MIB = 512;
    private static final int VALUE_BYTES = 100_000;
    /** Enough writes to fill a small disk several times. */
    private static final int WRITES_MAX = 4 * (SMALL_MIB << 20) / VALUE_BYTES;

    /** These values add up to the size of a small disk. They cannot fit, because each is stored more than once. */
    private static final int MORE_THAN_SMALL = (SMALL_MIB << 20) / VALUE_BYTES;

    /** The heap that a tree of this size may need. */
    private static final String HEAP = "512m";

    /**
     * An eighth of the heap size. Half of it is reserved for data that a peer must still flush when it stops voting.
     */
    private static final String FLOOR = "64MiB";

    private static final Pattern ZOOKEEPER_ADDRESS = Pattern.compile("ZooKeeper[^,;\\n]* at (127\\.0\\.0\\.1:\\d+)");

    @TempDir
    Path directory;

    @BeforeEach
    void needsDisksOfItsOwn() throws IOException {
        assumeTrue(SmallDisk.canBeHad(Files.createDirectory(directory.resolve("try"))), "no namespaces for users here");
    }

    @Test
    void lowDiskRejectsWritesServesReadsAndRecoversWithoutRestart() throws IOException {
        try (ProcessEnsemble ensemble = ensembleWithFloor("32MiB", 1, 2, 3)) {
            ensemble.awaitServing();
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(ensemble.addresses())
                    .withoutSession()
                    .requestTimeout(Duration.ofSeconds(2))
                    .connect()
                    .block(SOON);
            int written = 0;
            ErrorCode refusedWith = null;
            while (refusedWith == null && written < WRITES_MAX) {
                try {
                    client.raw().create("/fill-" + written, value(written)).block(SOON);
                    written++;
                } catch (RetryableException refused) {
                    refusedWith = refused.code();
                } catch (OutcomeUnknownException handedOver) { // the leader filled up first and stepped down
                    boolean applied = client.raw()
                            .sync()
                            .then(client.raw().exists("/fill-" + written).hasElement())
                            .block(SOON);
                    written += applied ? 1 : 0;
                }
            }
            assertThat(refusedWith).isEqualTo(ErrorCode.DISK_FULL);
            assertThat(client.raw().get("/fill-0").block(SOON).data()).isEqualTo(value(0));

            ensemble.peers.forEach(peer -> SmallDisk.grow(peer, LARGE_MIB));
            Awaitility.await("writes go on").until(() -> isWritten(client, "/room"));
            assertThat(client.raw().create("/fill-" + written, value(written)).block(SOON))
                    .isNotNull();
            client.close().block(SOON);
            for (ServerProcess peer : ensemble.peers) {
                assertThat(peer.isAlive()).isTrue();
                assertHolds(ensemble, peer, written + 1);
            }
        }
    }

    @ParameterizedTest
    @MethodSource(Algorithms.MULTI_PAXOS_OR_BOTH)
    void deletesWorkOnFullDisksAndFreeSpace(String consensus) throws Exception {
        Path file = Files.writeString(directory.resolve("fluxkeeper.yaml"), """
                journal: {freeBytesMin: 32MiB}
                store: {commitInterval: 1s}
                zookeeper: {clientPort: 0}
                """);
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(consensus, directory, "--config", file.toString())) {
            ensemble.started(peer -> peer.launchBy(SmallDisk.launcher(peer.data(), SMALL_MIB)))
                    .awaitServing();
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(ensemble.addresses())
                    .requestTimeout(Duration.ofSeconds(3))
                    .connect()
                    .block(SOON);
            int written = fillUntilRefused(client);

            String[] delete = {"-c", String.join(",", ensemble.addresses()), "delete", "/fill-0"};
            assertThat(Cli.run(delete, InputStream.nullInputStream(), System.out, System.err, new AtomicBoolean()))
                    .isZero();
            Matcher port = ZOOKEEPER_ADDRESS.matcher(ensemble.peer(1).output());
            assertThat(port.find()).as(ensemble.peer(1).output()).isTrue();
            try (ZooKeeper zooKeeper = new ZooKeeper(port.group(1), 30_000, event -> {})) {
                assertThatThrownBy(() -> zooKeeper.setData("/fill-1", new byte[1], -1))
                        .isInstanceOf(KeeperException.ConnectionLossException.class);
                Awaitility.await("the session deletes")
                        .ignoreException(KeeperException.ConnectionLossException.class)
                        .until(() -> {
                            zooKeeper.delete("/fill-1", -1);
                            return true;
                        });
            }
            for (int i = 2; i < written - 1; i++) {
                // On a slow machine the session continues after a timeout, and a write that timed out may be missing.
                client.raw()
                        .delete("/fill-" + i)
                        .onErrorComplete(failure ->
                                failure instanceof OutcomeUnknownException || failure instanceof NoNodeException)
                        .block(SOON);
            }

            Awaitility.await("writes go on")
                    .ignoreException(OutcomeUnknownException.class)
                    .until(() -> client.raw()
                                    .create("/room-" + System.nanoTime(), null)
                                    .block(SOON)
                            != null);
            assertThat(client.raw().get("/fill-" + (written - 1)).block(SOON).data())
                    .isEqualTo(value(written - 1));
            client.close().block(SOON);
            assertThat(ensemble.peers).allMatch(ServerProcess::isAlive);
        }
    }

    /** Less than half of the minimum is left on every peer, which would otherwise stop even deletes. */
    @Test
    @Tag("long")
    void theOldestPastGivesItsSpaceBackWhenAnotherProgramFillsTheDisks() throws IOException {
        try (ProcessEnsemble ensemble = ensembleWithFloor(FLOOR, 1, 2, 3)) {
            ensemble.awaitServing();
            ensemble.peers.forEach(peer -> SmallDisk.grow(peer, 2 * LARGE_MIB));
            FluxkeeperClient client = connectToTheOthers(ensemble);
            Awaitility.await("the ensemble has an undo log")
                    .ignoreExceptions()
                    .until(() -> client.admin()
                                    .changeSettings(Map.of("undoBytesMax", 1L << 30))
                                    .block(SOON)
                            != null);
            List<Zxid> created = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                created.add(client.raw()
                        .create("/job-" + i, new byte[1_000_000])
                        .block(SOON)
                        .zxid());
                client.raw().delete("/job-" + i).block(SOON);
            }

            ensemble.peers.forEach(peer -> SmallDisk.fillExcept(peer, 28 << 20));

            Awaitility.await("the space is back")
                    .until(() -> ensemble.peers.stream().allMatch(peer -> SmallDisk.freeBytes(peer) > 128 << 20));
            client.raw().create("/room", value(0)).block(SOON);
            assertThat(client.asOf(created.get(400)).get("/job-400").block(SOON).data())
                    .hasSize(1_000_000);
            assertThatThrownBy(() -> client.asOf(created.get(0)).get("/job-0").block(SOON))
                    .hasMessageContaining("PAST_INCOMPLETE");
            client.close().block(SOON);
        }
    }

    /** Returns one more than the number of the last acknowledged znode. A write that timed out may be missing. */
    private static int fillUntilRefused(FluxkeeperClient client) {
        int acknowledged = 0;
        for (int i = 0; i < WRITES_MAX; i++) {
            try {
                client.raw().create("/fill-" + i, value(i)).block(SOON);
                acknowledged = i + 1;
            } catch (OutcomeUnknownException timedOut) {
                if (String.valueOf(timedOut.getCause()).contains("DISK_FULL")) {
                    return acknowledged;
                }
            }
        }
        throw new AssertionError("the disks never filled up");
    }

    @Test
    @Tag("long")
    void followerWithAFullDiskPausesUntilSpaceIsFreedWhileOthersServe() throws IOException {
        try (ProcessEnsemble ensemble = ensembleWithFloor(FLOOR, 1)) {
            ensemble.awaitServing();
            ServerProcess full = ensemble.peer(1); // lowest id, so it loses a tied election
            FluxkeeperClient client = connectToTheOthers(ensemble);
            int written = 0;
            while (written < MORE_THAN_SMALL) {
                client.raw().create("/fill-" + written, value(written)).block(SOON);
                written++;
            }
            assertThat(full.isAlive()).isTrue();
            assertThat(full.output()).contains("less than half of journal.freeBytesMin");

            SmallDisk.grow(full, LARGE_MIB);
            ensemble.awaitServing(full);
            assertHolds(ensemble, full, written);
            client.close().block(SOON);
        }
    }

    @Test
    void leaderWithAFullDiskTransfersLeadershipAndClientsContinue() throws IOException {
        int leaderToBe = 3; // the highest id among up-to-date peers wins
        try (ProcessEnsemble ensemble = ensembleWithFloor(FLOOR, leaderToBe)) {
            ensemble.awaitServing();
            ServerProcess full = ensemble.peer(leaderToBe);
            ServerProcess first = ensemble.awaitLeader();
            if (first != full) {
                first.terminate();
                first.start();
                ensemble.awaitServing();
            }
            assertThat(ensemble.awaitLeader()).isSameAs(full);
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(full.clientAddress)
                    .requestTimeout(SOON)
                    .connect()
                    .block(SOON);
            int written = 0;
            while (!full.output().contains("to take over") && written < MORE_THAN_SMALL) {
                client.raw().create("/fill-" + written, value(written)).block(SOON);
                written++;
            }

            client.raw().create("/fill-" + written, value(written)).block(SOON);

            assertThat(full.output()).contains("to take over");
            assertThat(ensemble.awaitLeader()).isNotSameAs(full);
            assertHolds(ensemble, ensemble.peer(1), written + 1);
            client.close().block(SOON);
        }
    }

    @Test
    @Tag("long")
    void withoutAFreeSpaceMinimumAFullDiskStopsOnlyThatPeerWithAReason() throws IOException {
        try (ProcessEnsemble ensemble = ensembleWithFloor("0", 1)) {
            ensemble.awaitServing();
            ServerProcess full = ensemble.peer(1);
            // The client has a session, so in-flight writes get a definite outcome even if the full peer is the leader.
            FluxkeeperClient client = connectToTheOthers(ensemble);
            int written = 0;
            while (!full.output().contains("peer 1 stops") && written < WRITES_MAX) {
                client.raw().create("/fill-" + written, value(written)).block(SOON);
                written++;
            }

            assertThat(full.output()).contains("peer 1 stops").contains("No space left on device");
            client.raw().create("/fill-" + written, value(written)).block(SOON);
            client.close().block(SOON);

            SmallDisk.grow(full, LARGE_MIB);
            ensemble.awaitServing(full);
            assertHolds(ensemble, full, written + 1);
        }
    }

    /** The peer is alone, so what it serves afterwards comes from its own disk. */
    @Test
    void aPeerWhoseDiskAnotherProgramFillsServesAgainOnceThereIsRoom() throws Exception {
        List<Integer> ports = TestPorts.take(2);
        String address = "127.0.0.1:" + ports.get(0);
        String admin = "127.0.0.1:" + ports.get(1);
        Path data = directory.resolve("data");
        Path file = Files.writeString(
                directory.resolve("peer.yaml"), "journal: {freeBytesMin: 16MiB, spaceCheckInterval: 1m}");
        ServerProcess peer = ServerProcess.of(
                1,
                address,
                data,
                directory.resolve("peer.log"),
                List.of("--id", "1", "--data=" + data, "--client=" + address, "--admin=" + admin, "--config=" + file));
        peer.launchBy(SmallDisk.fullLauncher(data, SMALL_MIB));
        peer.start();
        FluxkeeperClient client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(address)
                .sessionTimeout(Duration.ofSeconds(60))
                .requestTimeout(SOON)
                .start();
        try {
            awaitWaitingForSpace(peer, admin);
            SmallDisk.free(peer);
            client.raw().create("/before", value(0)).block(SOON);

            SmallDisk.fill(peer);
            CompletableFuture<?> writes = writeMegabytes(client, "/during-");
            awaitWaitingForSpace(peer, admin);
            SmallDisk.free(peer);

            assertThat(writes).succeedsWithin(SOON);
            assertThat(client.raw().get("/before").block(SOON).data()).isEqualTo(value(0));
            assertThat(client.raw().get("/during-7").block(SOON).data()).isEqualTo(value(7));

            SmallDisk.fill(peer);
            writes = writeMegabytes(client, "/again-");
            awaitWaitingForSpace(peer, admin);
            assertThat(writes).isNotDone();
            assertThat(peer.terminate()).isZero();
        } finally {
            peer.kill();
            client.close().timeout(Duration.ofSeconds(1)).onErrorComplete().block(); // its peer is gone
            TestPorts.giveBack(ports);
        }
    }

    /** Writes more than the journal has preallocated. */
    private static CompletableFuture<?> writeMegabytes(FluxkeeperClient client, String prefix) {
        return Flux.range(0, 100)
                .concatMap(i -> client.raw().create(prefix + i, value(i)))
                .then()
                .toFuture();
    }

    private static void awaitWaitingForSpace(ServerProcess peer, String admin) throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        Awaitility.await()
                .failFast(() -> assertThat(peer.isAlive()).as(peer.output()).isTrue())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> get(http, admin + "/readyz").body().contains("no space is left"));
        assertThat(get(http, admin + "/livez").statusCode()).isEqualTo(200);
    }

    private static HttpResponse<String> get(HttpClient http, String page) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + page)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private ProcessEnsemble ensembleWithFloor(String freeBytesMin, Integer... small) throws IOException {
        String settings = "journal:\n  freeBytesMin: " + freeBytesMin + "\n  spaceCheckInterval: 50ms\n"
                + "replica:\n  treeBytesMax: 0\n"; // only the disks should be the limit
        Path file = Files.writeString(directory.resolve("fluxkeeper.yaml"), settings);
        return ProcessEnsemble.prepared(directory, "--config", file.toString()).started(peer -> {
            peer.heap(HEAP);
            if (Arrays.asList(small).contains(peer.id)) {
                peer.launchBy(SmallDisk.launcher(peer.data(), SMALL_MIB));
            }
        });
    }

    private static FluxkeeperClient connectToTheOthers(ProcessEnsemble ensemble) {
        return FluxkeeperClient.builder()
                .singleSession()
                .addresses(ensemble.peer(2).clientAddress, ensemble.peer(3).clientAddress)
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
    }

    private static boolean isWritten(FluxkeeperClient client, String path) {
        try {
            return client.raw().create(path, null).block(SOON) != null;
        } catch (RetryableException refused) {
            assertThat(refused.code()).isEqualTo(ErrorCode.DISK_FULL);
            return false;
        }
    }

    private static void assertHolds(ProcessEnsemble ensemble, ServerProcess peer, int count) {
        FluxkeeperClient client = ensemble.connectTo(peer);
        client.raw().sync().block(SOON);
        for (int i = 0; i < count; i++) {
            assertThat(client.raw().get("/fill-" + i).block(SOON).data())
                    .as("/fill-%d at peer %d", i, peer.id)
                    .isEqualTo(value(i));
        }
        client.close().block(SOON);
    }

    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        Arrays.fill(value, (byte) (number + 1));
        return value;
    }
}
