package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.released.ReleasedPrograms;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer starts with the flags and the configuration file of the last release. */
class ReleasedConfigurationTest {
    private static final String FILE = ReleasedPrograms.file("server.yaml").toString();

    private final List<ServerConfig> played = new ArrayList<>();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void everyReleasedConfigKeyIsAccepted() {
        ServerConfig config = configOf("--config", FILE);

        assertThat(config.id()).isEqualTo(new PeerId(2));
        assertThat(config.ensemble()).hasSize(3);
        assertThat(config.clients()).hasToString("127.0.0.1:7409");
        assertThat(config.webSocket()).hasToString("127.0.0.1:7480");
        assertThat(config.data()).isEqualTo(Path.of("somewhere"));
        assertThat(config.consensus()).isEqualTo(Algorithm.MULTI_PAXOS);
        assertThat(config.acceptLoss()).isTrue();
        assertThat(config.found()).containsExactly(new PeerId(1), new PeerId(2));
        assertThat(config.shutdownTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(config.timing().tickTime()).isEqualTo(Duration.ofMillis(20));
        assertThat(config.requestBytesMax()).isEqualTo(1 << 20);
        assertThat(config.historyEntriesKept()).isEqualTo(100_001);
        assertThat(config.zooKeeper()).hasToString("127.0.0.1:7481");
        assertThat(config.webSocketOrigins()).containsExactly("http://localhost:*", "https://app.example");
        assertThat(config.connectionsMax()).isEqualTo(10_004);
        assertThat(config.connectionsPerAddressMax()).isEqualTo(1_002);
        assertThat(config.watchBytesMax()).isEqualTo(17 << 20);
    }

    @Test
    void everyReleasedFlagIsAccepted() {
        ServerConfig config = configOf(
                "--config",
                FILE,
                "--id=3",
                "--ensemble=1=127.0.0.1:8501:8401,2=127.0.0.1:8502:8402,3=127.0.0.1:8503:8403",
                "--data=elsewhere",
                "--client=127.0.0.1:8409",
                "--websocket-port=8480",
                "--websocket-origins=https://other.example,http://localhost:3000",
                "--zookeeper-port=8481",
                "--peer=127.0.0.1:8509",
                "--admin=127.0.0.1:8609",
                "--consensus=zab",
                "--accept-loss",
                "--found=2,3");

        assertThat(config.id()).isEqualTo(new PeerId(3));
        assertThat(config.ensemble().get(new PeerId(3)).forPeers()).hasToString("127.0.0.1:8503");
        assertThat(config.data()).isEqualTo(Path.of("elsewhere"));
        assertThat(config.clients()).hasToString("127.0.0.1:8409");
        assertThat(config.webSocket()).hasToString("127.0.0.1:8480");
        assertThat(config.webSocketOrigins()).containsExactly("http://localhost:3000", "https://other.example");
        assertThat(config.zooKeeper()).hasToString("127.0.0.1:8481");
        assertThat(config.peers()).hasToString("127.0.0.1:8509");
        assertThat(config.admin()).hasToString("127.0.0.1:8609");
        assertThat(config.consensus()).isEqualTo(Algorithm.ZAB);
        assertThat(config.acceptLoss()).isTrue();
        assertThat(config.found()).containsExactly(new PeerId(2), new PeerId(3));
    }

    @ParameterizedTest
    @CsvSource({"--help, Usage: ", "--version, fluxkeeper "})
    void informationalFlagsPrintAndExitWithoutStarting(String flag, String begin) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThat(run(out, flag)).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith(begin);
        assertThat(played).isEmpty();
    }

    /** Changed defaults would make peers differ during a rolling upgrade, and an unconfigured peer lose its data. */
    @ParameterizedTest
    @CsvSource({
        "data, fluxkeeper-data",
        "consensus, zab",
        "timing.tickTime, 50ms",
        "timing.pingTicks, 4",
        "timing.syncTicks, 30",
        "timing.initTicks, 60",
        "timing.diskStallTicks, 60",
        "replica.treeBytesMax, auto",
        "limits.requestBytesMax, 1536KiB",
    })
    void ensembleWideKeysKeepTheirReleasedDefaults(String key, String released) {
        assertThat(ConfigKey.all())
                .filteredOn(each -> each.name().equals(key))
                .extracting(ConfigKey::defaultText)
                .containsExactly(released);
    }

    private ServerConfig configOf(String... arguments) {
        int code = run(OutputStream.nullOutputStream(), arguments);

        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
        assertThat(code).isZero();
        return played.get(0);
    }

    private int run(OutputStream out, String... arguments) {
        return new Main(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        FakeComponents::new,
                        (server, timeout, ended) -> server.kill().subscribe(),
                        played::add)
                .run(arguments);
    }
}
