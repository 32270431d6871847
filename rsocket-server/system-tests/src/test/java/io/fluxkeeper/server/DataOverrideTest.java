package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.process.DataOverride;
import io.fluxkeeper.server.runtime.PeerAssembly;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code --data}, which the systemd unit passes, interacts with {@code data:} in the configuration file. */
class DataOverrideTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void movedDataIsNotReplacedByAnEmptyTree(String consensus) throws IOException {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            machines.startWithoutEnsemble(1, 1);
            machines.create(1, "/a");
            machines.stop(1);
            Files.move(machines.data(1), machines.data(2));
            Files.createDirectory(machines.data(1)); // as systemd does
            Path file = Files.writeString(
                    directory.resolve("peer.yaml"),
                    "client: 127.0.0.1:0\nconsensus: " + consensus + "\ndata: " + machines.data(2) + "\n");
            ByteArrayOutputStream said = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
            Main main = new Main(
                    out,
                    out,
                    PeerAssembly::new,
                    (server, timeout, code) -> server.stop().subscribe(),
                    config -> {});

            assertThat(main.run(
                            "--config",
                            file.toString(),
                            "--data",
                            machines.data(1).toString()))
                    .isEqualTo(Main.WRONG_CONFIGURATION);

            assertThat(said.toString(StandardCharsets.UTF_8)).contains("which has no data", "remove --data");
            assertThat(machines.data(1)).isEmptyDirectory();
            assertThat(main.run("--config", file.toString())).isEqualTo(Main.OK);
        }
    }

    @Test
    void theFlagWinsWhenNoDataOfThisPeerIsLeftBehind() throws IOException {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            machines.startWithoutEnsemble(1, 1);
            machines.awaitServing(1);
            machines.stop(1);
            machines.copy(1, 2);

            assertThatCode(() -> {
                        DataOverride.check(config(1, machines.data(3)), machines.data(4));
                        DataOverride.check(config(2, machines.data(3)), machines.data(1));
                        DataOverride.check(config(1, machines.data(2)), machines.data(1));
                    })
                    .doesNotThrowAnyException();
        }
    }

    private static ServerConfig config(int id, Path data) {
        return ServerConfig.of(
                new ConfigText().set(ConfigKey.ID, Integer.toString(id)).set(ConfigKey.DATA, data.toString()));
    }
}
