package io.fluxkeeper.server.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperFence.Stage;
import io.fluxkeeper.server.takeover.Report.Phase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import reactor.core.publisher.Mono;

/** Races between a take-over and ZooKeeper's server, which a socket and a few files stand in for. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TakeOverTest {
    private final List<Integer> ports = TestPorts.take(2);
    private final TakeOver takeOver = new TakeOver();
    private final ConfigText text = new ConfigText();

    @TempDir
    private Path directory;

    @BeforeEach
    void configure() throws IOException {
        Path files = Files.createDirectory(directory.resolve("version-2"));
        new FileSnap(files.toFile())
                .serialize(new DataTree(), Map.of(), files.resolve("snapshot.0").toFile(), false);
        Path zooCfg = Files.write(
                directory.resolve("zoo.cfg"),
                List.of("dataDir=" + directory, "clientPortAddress=127.0.0.1", "clientPort=" + ports.get(0)));
        new CommandLine(takeOver).parseArgs("--take-over=" + zooCfg);
        text.set(ConfigKey.DATA, directory.resolve("peer").toString())
                .set(ConfigKey.ZOOKEEPER_PORT, ports.get(0).toString())
                .set(ConfigKey.CLIENT, "127.0.0.1:0");
    }

    @AfterEach
    void releasePorts() {
        TestPorts.giveBack(ports);
    }

    private ServerConfig standBy() {
        return takeOver.await(ServerConfig.of(text), text, () -> {});
    }

    private ServerSocket listenAsZooKeeper() throws IOException {
        return new ServerSocket(ports.get(0), 0, InetAddress.getByName("127.0.0.1"));
    }

    @Test
    void thePeerStartsOnceARestartedServerHasFailedAtTheFence() throws IOException {
        new ZooKeeperFence(directory).write(Stage.FENCED);
        ServerConfig config = standBy();
        try (ServerSocket restarted = listenAsZooKeeper()) {
            Mono<FluxkeeperServer> start = FluxkeeperServer.builder()
                    .config(config)
                    .start()
                    .doOnError(taken -> assertThatCode(restarted::close).doesNotThrowAnyException());
            takeOver.retryWhilePortsAreTaken(start)
                    .flatMap(peer -> peer.ready().then(peer.stop()))
                    .block();
            assertThat(restarted.isClosed()).isTrue();
        }
    }

    @Test
    void writesOfAServerThatMissedTheFenceAreNotDropped() throws IOException {
        ZooKeeperFence fence = new ZooKeeperFence(directory);
        fence.write(Stage.FENCED);
        standBy();
        Files.createFile(directory.resolve("version-2/log.1"));
        fence.write(Stage.SOURCE);
        assertThatThrownBy(takeOver.retryWhilePortsAreTaken(Mono.empty())::block)
                .hasMessageContainingAll("accepted writes since it was fenced", "To go back");
    }

    @Test
    void aFollowerMayStopBeforeLoggingWhatItHasCommitted() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<ServerConfig> installed;
            try (ServerSocket server = listenAsZooKeeper()) {
                installed = thread.submit(this::standBy);
                answerSrvr(server, 0);
                Socket idle = server.accept();
                try (idle) {
                    answerSrvr(server, 1);
                }
            }
            assertThat(installed).succeedsWithin(Duration.ofSeconds(20));
        } finally {
            thread.shutdownNow();
        }
    }

    private static void answerSrvr(ServerSocket server, int zxid) throws IOException {
        try (Socket caller = server.accept()) {
            assertThat(caller.getInputStream().readNBytes(4)).asString().isEqualTo("srvr");
            caller.getOutputStream().write(("Zxid: 0x" + zxid).getBytes(UTF_8));
        }
    }

    @Test
    void aBusyPeerStopsReportingThatItsServerHasStopped() {
        Report own = new Report(new PeerId(1), Phase.STOPPED, true, 0, 0);
        try (ReportExchange first = exchangeOf(1);
                ReportExchange busy = exchangeOf(2)) {
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                busy.publish(Report.of(new PeerId(2), Phase.STOPPED));
                return first.publish(own).next() == Agreement.Step.FENCE;
            });
            await().until(() -> first.publish(own).next() == Agreement.Step.WAIT);
        }
    }

    private ReportExchange exchangeOf(int id) {
        text.set(ConfigKey.ID, Integer.toString(id))
                .set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402");
        return new ReportExchange(ServerConfig.of(text), ports);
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
        new ZooKeeperFence(directory).write(Stage.COMPLETE);
        text.set(ConfigKey.ENSEMBLE, "1=127.0.0.1:7501:7401,2=127.0.0.1:7502:7402,3=127.0.0.1:7503:7403");
        text.set(ConfigKey.ID, "1");
        Files.createFile(Files.createDirectories(standBy().data()).resolve("journal.1"));
        assertThat(standBy().found()).containsExactly(new PeerId(2), new PeerId(3));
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

    @Test
    void anEmptyPeerWhoseZooKeeperIsGoneSaysWhatToDo() throws IOException {
        Files.delete(directory.resolve("zoo.cfg"));
        assertThatThrownBy(this::standBy).hasMessageContaining("remove --take-over");
    }
}
