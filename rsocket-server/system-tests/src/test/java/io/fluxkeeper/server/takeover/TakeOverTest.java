package io.fluxkeeper.server.takeover;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperFence.Stage;
import io.fluxkeeper.server.migration.ZooKeeperMirror;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerSupervisor;
import io.fluxkeeper.server.runtime.RunningPeer;
import io.fluxkeeper.server.takeover.Report.Phase;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Races between a take-over and ZooKeeper's server, which a socket and a few files stand in for. */
class TakeOverTest {
    private final List<Integer> ports = TestPorts.take(3);
    private final ConfigText text = new ConfigText();
    private TakeOver takeOver;

    @TempDir
    private Path directory;

    @BeforeEach
    void configure() throws IOException {
        Files.createDirectory(directory.resolve("version-2"));
        writeSnapshot(new DataTree());
        Path zooCfg = Files.write(
                directory.resolve("zoo.cfg"),
                List.of("dataDir=" + directory, "clientPortAddress=127.0.0.1", "clientPort=" + ports.get(0)));
        takeOver = new TakeOver(zooCfg, List.of());
        text.set(ConfigKey.DATA, directory.resolve("peer").toString())
                .set(ConfigKey.ZOOKEEPER_PORT, ports.get(0).toString())
                .set(ConfigKey.CLIENT, "127.0.0.1:0");
    }

    private void writeSnapshot(DataTree tree) throws IOException {
        Path files = directory.resolve("version-2");
        new FileSnap(files.toFile())
                .serialize(tree, Map.of(), files.resolve("snapshot.0").toFile(), false);
    }

    @AfterEach
    void releasePorts() throws IOException {
        takeOver.close();
        TestPorts.giveBack(ports);
    }

    private ServerConfig standBy() {
        return takeOver.await(ServerConfig.of(text), text, () -> {});
    }

    private ServerSocket listenAsZooKeeper() throws IOException {
        return new ServerSocket(ports.get(0), 0, InetAddress.getByName("127.0.0.1"));
    }

    /** Starts the peer as the server's command does, and stops it once it serves. */
    private Mono<Void> serve(ServerConfig config) {
        return Mono.fromCallable(() -> new PeerSupervisor(
                        () -> new RunningPeer(config, takeOver.components(PeerAssembly::new), null, null, () -> {}),
                        false))
                .flatMap(peer -> Mono.fromFuture(peer.serving().thenCompose(serving -> {
                    peer.end(RunningPeer::stop);
                    return peer.terminated();
                })));
    }

    private ServerConfig install() throws IOException {
        new ZooKeeperFence(directory).write(Stage.FENCED);
        return standBy();
    }

    private ServerConfig restartAfterServing() throws IOException {
        serve(install()).block();
        takeOver.complete();
        takeOver = new TakeOver(directory.resolve("zoo.cfg"), List.of());
        return standBy();
    }

    private Path writeAsZooKeeper() throws IOException {
        return Files.createFile(directory.resolve("version-2/log.1"));
    }

    @Test
    void anUnfinishedRestoreIsReportedBeforeTheTakeOver() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("peer")).resolve("restore.unfinished"));

        assertThatThrownBy(this::install).hasMessageContaining("has not finished");
    }

    @Test
    void aRestartedServerCannotTakeThePortBetweenTheFenceAndThePeersStart() throws IOException {
        ServerConfig config = install();
        assertThatThrownBy(() -> listenAsZooKeeper().close()).isInstanceOf(BindException.class);
        serve(config).block();
    }

    @Test
    void thePeerStartsOnceARestartedServerHasFailedAtTheFence() throws IOException {
        ServerConfig config = restartAfterServing();
        try (ServerSocket restarted = listenAsZooKeeper()) {
            takeOver.retryWhilePortsAreTaken(serve(config)
                            .doOnError(taken -> assertThatCode(restarted::close).doesNotThrowAnyException()))
                    .block();
            assertThat(restarted.isClosed()).isTrue();
        }
    }

    @Test
    void writesOfAServerThatMissedTheFenceAreNotDropped() throws IOException {
        Mono<Void> start = Mono.fromCallable(this::writeAsZooKeeper).then(serve(install()));
        assertThatThrownBy(takeOver.retryWhilePortsAreTaken(start)::block)
                .hasMessageContainingAll("accepted writes since it was fenced", "To go back");
        new ZooKeeperFence(directory).write(Stage.SOURCE);
        assertThatThrownBy(takeOver.retryWhilePortsAreTaken(Mono.empty())::block)
                .hasMessageContainingAll("accepted writes since it was fenced", "To go back");
    }

    @Test
    void writesOfAServerThatOutlastedThePeerAreNotDropped() throws IOException {
        ServerConfig config = restartAfterServing();
        writeAsZooKeeper();
        assertThatThrownBy(takeOver.retryWhilePortsAreTaken(serve(config))::block)
                .hasMessageContainingAll("accepted writes since it was fenced", "The peers have served too");
    }

    @Test
    void aPeerRestartsWithinItsProcessAfterZooKeepersFilesAreDeleted() throws IOException {
        ServerConfig config = install();
        takeOver.retryWhilePortsAreTaken(serve(config)).block();
        Files.delete(new ZooKeeperFence(directory).file());
        assertThatCode(serve(config)::block).doesNotThrowAnyException();
    }

    @Test
    void aPortThatIsTakenDuringTheStandbyPreventsTheFence() throws Exception {
        text.set(ConfigKey.ADMIN, "127.0.0.1:" + ports.get(1));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (ServerSocket other = new ServerSocket()) {
            Future<ServerConfig> installed;
            try (FakeZooKeeper server = new FakeZooKeeper(ports.get(0), "standalone")) {
                installed = thread.submit(this::standBy);
                awaitQuestions(server, 3);
                other.bind(new InetSocketAddress("127.0.0.1", ports.get(1)));
            }
            await().during(Duration.ofSeconds(1)).until(() -> new ZooKeeperFence(directory).stage() == null);
            assertThatCode(other::close).doesNotThrowAnyException();
            serve(installed.get()).block();
        } finally {
            thread.shutdownNow();
        }
    }

    @Test
    void aFollowerMayStopBeforeLoggingWhatItHasCommitted() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<ServerConfig> installed;
            try (FakeZooKeeper server = new FakeZooKeeper(ports.get(0), "standalone")) {
                installed = thread.submit(this::standBy);
                awaitQuestions(server, 3);
                server.zxid = 1;
                awaitQuestions(server, 1);
            }
            assertThat(installed).succeedsWithin(SOON);
            serve(installed.get()).block();
        } finally {
            thread.shutdownNow();
        }
    }

    private static void awaitQuestions(FakeZooKeeper server, int count) {
        int before = server.asked.get();
        await().until(() -> server.asked.get() >= before + count);
    }

    @Test
    void aBusyPeerStopsReportingThatItsServerHasStopped() {
        Report own = Report.vote(new PeerId(1), 0, 0, ServingQuorum.NONE).in(Phase.STOPPED);
        try (ReportExchange first = exchangeOf(1);
                ReportExchange busy = exchangeOf(2)) {
            await().until(() -> {
                busy.publish(Report.of(new PeerId(2), Phase.STOPPED));
                return first.publish(own).next() == Agreement.Step.FENCE;
            });
            await().until(() -> first.publish(own).next() == Agreement.Step.WAIT);
        }
    }

    private ReportExchange exchangeOf(int id) {
        text.set(ConfigKey.ID, Integer.toString(id))
                .set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402");
        return new ReportExchange(ServerConfig.of(text), ports.subList(0, 2), Phase.BUSY);
    }

    @Test
    void emptyPeersBootstrapOnlyWithARestoredFirstPeer() throws IOException {
        new ZooKeeperFence(directory).write(Stage.COMPLETE);
        text.set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402,3=127.0.0.1:7503:7403");
        text.set(ConfigKey.ID, "1");
        assertThat(standBy().found()).containsExactly(new PeerId(2), new PeerId(3));
        text.set(ConfigKey.ID, "2");
        assertThat(standBy().found()).hasSize(3);
    }

    @Test
    void theEmptyFirstPeerStillAbstainsAfterARestart() throws IOException {
        takeOver = new TakeOver(directory.resolve("zoo.cfg"), ports);
        new ZooKeeperFence(directory).write(Stage.COMPLETE);
        text.set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402,3=127.0.0.1:7503:7403");
        text.set(ConfigKey.ID, "1");
        Files.createFile(Files.createDirectories(standBy().data()).resolve("journal.1"));
        assertThat(standBy().found()).containsExactly(new PeerId(2), new PeerId(3));
    }

    @Test
    void aPeerThatHasServedStartsAlthoughItsPortForReportsIsTaken() throws IOException {
        takeOver = new TakeOver(directory.resolve("zoo.cfg"), ports);
        new ZooKeeperFence(directory).write(Stage.COMPLETE);
        text.set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402,3=127.0.0.1:7503:7403");
        text.set(ConfigKey.ID, "2");
        Files.createFile(Files.createDirectories(directory.resolve("peer")).resolve("journal.1"));
        try (ServerSocket _ = new ServerSocket(ports.get(1), 0, InetAddress.getByName("127.0.0.1"))) {
            assertThat(standBy().found()).hasSize(3);
        }
    }

    @Test
    void onlyZooKeeperMayHoldThePeersAdminPort() throws IOException {
        try (ServerSocket other = new ServerSocket(ports.get(1), 0, InetAddress.getByName("127.0.0.1"))) {
            text.set(ConfigKey.ADMIN, "127.0.0.1:" + other.getLocalPort());
            assertThatThrownBy(this::reachWarmUp).hasMessageContaining("cannot listen at 127.0.0.1:" + ports.get(1));
            Files.writeString(
                    directory.resolve("zoo.cfg"), "admin.serverPort=" + ports.get(1), StandardOpenOption.APPEND);
            assertThatThrownBy(this::reachWarmUp).hasMessage("warming up");
        }
    }

    private void reachWarmUp() {
        takeOver.await(ServerConfig.of(text), text, () -> {
            throw new IllegalStateException("warming up");
        });
    }

    private String checkReadiness() throws IOException, InterruptedException {
        ServerConfig config = ServerConfig.of(text);
        ZooKeeperMirror mirror = new ZooKeeperMirror(directory, directory);
        mirror.catchUp(false);
        return new Readiness(config, new Checklist())
                .check(mirror, ZooKeeperSetup.read(directory.resolve("zoo.cfg"), config.id()), true)
                .text();
    }

    @Test
    void largeValuesCountTowardsTheDiskSpace() throws Exception {
        DataTree tree = new DataTree();
        tree.createNode("/large", new byte[1 << 20], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 0, 0);
        writeSnapshot(tree);
        text.set(ConfigKey.FREE_BYTES_MIN, Files.getFileStore(directory).getTotalSpace() / 1024 + "KiB");
        assertThatThrownBy(this::checkReadiness).hasMessageContaining("needs about 2 MiB");
    }

    @Test
    void theExpectedPauseNamesASnapshotTransferSeparately() throws Exception {
        assertThat(checkReadiness()).matches(".*expected pause [\\d.]+ s");
        text.set(ConfigKey.ID, "1").set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402");
        assertThat(checkReadiness()).matches(".*expected pause [\\d.]+ s \\([\\d.]+ s with a snapshot transfer\\)");
    }

    @Test
    void anEmptyPeerWhoseZooKeeperIsGoneSaysWhatToDo() throws IOException {
        Files.delete(directory.resolve("zoo.cfg"));
        assertThatThrownBy(this::standBy).hasMessageContaining("remove --take-over");
    }
}
