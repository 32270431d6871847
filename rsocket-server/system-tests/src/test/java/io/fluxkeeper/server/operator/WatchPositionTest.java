package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the positions that {@code watch} prints and {@code --from} accepts. */
@Tag("slow")
class WatchPositionTest {

    @TempDir
    Path directory;

    private FluxkeeperServer server;

    private CommandLines startEmptyAndWrite(String consensus, int values) {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.CONSENSUS, consensus)
                .start()
                .block(SOON);
        server.ready().block(SOON);
        CommandLines commands = new CommandLines(List.of(server.clientAddress()));
        assertThat(commands.run("create", "/a", "0").code()).isZero();
        for (int i = 1; i <= values; i++) {
            assertThat(commands.run("set", "/a", Integer.toString(i)).code()).isZero();
        }
        return commands;
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aPrintedPositionResumesInItsOwnHistoryOnly(String consensus) throws Exception {
        CommandLines first = startEmptyAndWrite(consensus, 2);
        List<String> lines =
                first.run("watch", "--from", "0:0", "--count", "2", "/a").lines();
        String position = lines.get(0).split(" ")[0];
        String json = first.run("--json", "watch", "--from", "0:0", "--count", "1", "/a")
                .out();
        Path file = directory.resolve("position");
        first.run(
                "watch",
                "--from",
                "0:0",
                "--count",
                "1",
                "/a",
                "--",
                "sh",
                "-c",
                "echo $FLUXKEEPER_POSITION > " + file);

        assertThat(new ObjectMapper().readTree(json).path("position").asText()).isEqualTo(position);
        assertThat(file).hasContent(position);
        for (String from : List.of(position, position.split("@")[0])) {
            assertThat(first.run("watch", "--from", from, "--count", "1", "/a").lines())
                    .containsExactly(lines.get(1));
        }
        assertThat(first.run("watch", "--from", "1:1@9f", "/a").err()).contains("must be 8 hexadecimal digits");

        stop();
        Run resumed = startEmptyAndWrite(consensus, 5).run("watch", "--from", position, "--count", "1", "/a");

        assertThat(resumed.out()).isEmpty();
        assertThat(resumed.code()).isEqualTo(1);
        assertThat(resumed.err()).contains("OTHER_HISTORY");
    }
}
