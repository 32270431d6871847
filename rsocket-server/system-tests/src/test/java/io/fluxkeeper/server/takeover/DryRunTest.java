package io.fluxkeeper.server.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DryRunTest {
    @TempDir
    private Path directory;

    private static Future<JsonNode> dryRun(FakeSite site, int id, Duration startWait) {
        return site.threads.submit(() -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            boolean ready = new DryRun(ServerConfig.of(site.text(id)), site.zooCfg(id), site.reportPorts(), startWait)
                    .run(new TerminalOutput(new PrintStream(out, true, UTF_8)), true);
            JsonNode json = new ObjectMapper().readTree(out.toString(UTF_8));
            assertThat(json.get("ready").asBoolean()).isEqualTo(ready);
            assertThat(ready).isEqualTo(problems(json).isEmpty());
            return json;
        });
    }

    private static List<Future<JsonNode>> dryRun(FakeSite site) {
        return site.ids.stream()
                .map(id -> dryRun(site, id, DryRun.START_WAIT_MAX))
                .toList();
    }

    private static Map<String, String> problems(JsonNode json) {
        Map<String, String> problems = new LinkedHashMap<>();
        for (JsonNode check : json.get("checks")) {
            if (!check.get("result").asText().equals("pass")) {
                problems.put(
                        check.get("name").asText(),
                        check.get("result").asText() + ": "
                                + check.get("detail").asText());
            }
        }
        return problems;
    }

    @Test
    void everyPeerPrintsEachCheckAndEnds() throws Exception {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.server(1).close();
            for (Future<JsonNode> peer : dryRun(site)) {
                assertThat(problems(peer.get())).isEmpty();
                assertThat(peer.get().get("checks").findValuesAsText("name"))
                        .containsExactly(
                                "configuration",
                                "files",
                                "znodes",
                                "heap",
                                "disk",
                                "pause",
                                "differences",
                                "peers",
                                "quorum",
                                "epochs",
                                "version",
                                "sessions",
                                "connections",
                                "watches");
                assertThat(peer.get().get("servers").findValuesAsText("mode"))
                        .containsExactly("stopped", "follower", "leader");
            }
        }
    }

    @Test
    void aProblemOfOnePeerFailsAll() throws Exception {
        try (FakeSite site = new FakeSite(directory, 3)) {
            site.text(2).set(ConfigKey.CONNECTIONS_MAX, "10");
            site.server(1).connections = 11;
            List<Future<JsonNode>> peers = dryRun(site);
            assertThat(problems(peers.get(0).get())).containsOnlyKeys("peers");
            assertThat(problems(peers.get(1).get()).get("connections")).contains("fail: ", "limits.connectionsMax");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void problemsOfThePeersAreNotBlamedOnZooKeeper(int goodPeers) throws Exception {
        try (FakeSite site = new FakeSite(directory, 3)) {
            for (int id = goodPeers + 1; id <= 3; id++) {
                site.text(id).set(ConfigKey.ADMIN, "127.0.0.1:" + site.clientPort(1));
            }
            JsonNode json = dryRun(site).get(0).get();
            assertThat(problems(json).get("peers")).startsWith("fail: ");
            assertThat(problems(json).get("quorum")).startsWith("unknown: ");
            assertThat(problems(json).get("epochs")).startsWith("unknown: ");
            assertThat(json.at("/servers/2/epoch").isNull()).isTrue();
        }
    }

    @Test
    void aMissingDirectoryIsNotBlamedOnPermissions() throws Exception {
        try (FakeSite site = new FakeSite(directory, 1)) {
            Files.move(site.files(1), directory.resolve("moved"));
            assertThat(problems(dryRun(site).get(0).get()).get("configuration"))
                    .contains(site.files(1) + " does not exist", "remove --take-over");
        }
    }

    @Test
    void aTreeThatExceedsTheHeapFailsTheHeapCheck() throws Exception {
        try (FakeSite site = new FakeSite(directory, 1)) {
            DataTree tree = new DataTree();
            byte[] value = new byte[1_000_000];
            for (int i = 0; i < 64; i++) {
                tree.createNode("/" + i, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 0, 0);
            }
            site.write(1, FakeSite.ZXID + 1, tree, Map.of());
            Path yaml = Files.writeString(
                    directory.resolve("peer.yaml"), "zookeeper:\n  clientPort: " + site.clientPort(1) + "\n");
            ChildProcess.Result result = Launcher.java("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                    .main(
                            Main.class,
                            List.of("--config", yaml, "--data", directory.resolve("peer"), "--client=127.0.0.1:0"),
                            List.of("--take-over", site.zooCfg(1), "--dry-run", "--json"))
                    .separateErrors()
                    .run();
            assertThat(result.code()).as(result.errors()).isEqualTo(1);
            assertThat(problems(new ObjectMapper().readTree(result.output())).get("heap"))
                    .contains("fail: ", "-Xmx");
        }
    }

    @Test
    void aCheckThatCannotBeMadeDoesNotPass() throws Exception {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.server(1).watches = -1;
            assertThat(problems(dryRun(site).get(0).get()).get("watches"))
                    .contains("unknown: ", "4lw.commands.whitelist");
        }
    }

    @Test
    void aWrongConfigurationIsAFailedCheck() throws Exception {
        try (FakeSite site = new FakeSite(directory, 1)) {
            site.text(1).set(ConfigKey.ZOOKEEPER_PORT, "0");
            assertThat(problems(dryRun(site).get(0).get()).get("configuration"))
                    .contains("fail: ", "must be as in ZooKeeper");
        }
    }

    @Test
    void aMissingPeerIsNamed() throws Exception {
        try (FakeSite site = new FakeSite(directory, 2)) {
            assertThat(problems(dryRun(site, 1, Duration.ZERO).get()).get("peers"))
                    .contains("fail: peers [2] are unreachable");
        }
    }
}
