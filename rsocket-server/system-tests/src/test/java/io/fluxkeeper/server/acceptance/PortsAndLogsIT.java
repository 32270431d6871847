package io.fluxkeeper.server.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.process.ChildProcess;
import io.rsocket.transport.netty.client.WebsocketClientTransport;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PortsAndLogsIT extends Installation {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    @ChecksKeys({
        "client",
        "peer",
        "webSocketPort",
        "webSocketOrigins",
        "zookeeper.clientPort",
        "zookeeper.advertised",
        "zookeeper.requestBytesMax",
        "zookeeper.words"
    })
    void eachPortServesItsClients() throws Exception {
        int peerPort = port();
        int webSocketPort = port();
        int zooKeeperPort = port();
        LaunchedPeer peer = peer().set("peer", "127.0.0.1:" + peerPort)
                .set("webSocketPort", webSocketPort)
                .set("webSocketOrigins", "https://app.example")
                .set("zookeeper.clientPort", zooKeeperPort)
                .set("zookeeper.advertised", "127.0.0.9:2181")
                .set("zookeeper.requestBytesMax", "4KiB")
                .set("zookeeper.words", "ruok")
                .start();

        assertThat(fluxkeeper("-c", peer.address(), "create", "/a", "hello")).isEqualTo(new Result(0, "/a\n"));
        new Socket("127.0.0.1", peerPort).close();

        try (ApiClient page = fromOrigin("https://app.example", webSocketPort)) {
            assertThat(page.call("znode.get", "{'path':'/a'}")).contains("aGVsbG8=");
        }
        assertThatThrownBy(() -> fromOrigin("https://other.example", webSocketPort))
                .hasMessageContaining("403");

        assertThat(exchange("ruok", zooKeeperPort)).isEqualTo("imok");
        assertThat(exchange("srvr", zooKeeperPort)).doesNotContain("Mode:");
        try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + zooKeeperPort, 30_000, event -> {})) {
            await().untilAsserted(() ->
                    assertThat(new String(client.getConfig(false, null), UTF_8)).contains("127.0.0.9:2181"));
            client.create("/small", new byte[3_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThatThrownBy(() -> client.setData("/small", new byte[5_000], -1))
                    .isInstanceOf(KeeperException.class);
        }
    }

    /** Prometheus scrapes over one keep-alive connection, more often than the port admits connections. */
    @Test
    @ChecksKeys("admin")
    void prometheusScrapesTheAdminPort() throws Exception {
        LaunchedPeer peer = peer().launch();
        Path configuration = Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 100ms}
                rule_files: ['%s']
                scrape_configs:
                  - job_name: fluxkeeper
                    static_configs: [{targets: ['127.0.0.1:%d']}]
                """.formatted(
                        home.resolve("monitoring/alerts.yml"), peer.adminPort));
        int port = port();
        Path log = directory.resolve("prometheus.log");
        ChildProcess prometheus = start(
                log,
                "prometheus",
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + directory.resolve("tsdb"),
                "--web.listen-address=127.0.0.1:" + port);
        peer.awaitServing();

        await().pollInterval(QUIET)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    assertThat(prometheus.isAlive()).as(Files.readString(log)).isTrue();
                    return query(port, "sum_over_time(up[10m])") > 110;
                });

        assertThat(query(port, "max_over_time(fluxkeeper_role[10m])")).isEqualTo(2);
        assertThat(peer.admin("/livez").statusCode()).isEqualTo(200);
    }

    @Test
    @ChecksKeys({"audit", "log.format", "log.slowAfter"})
    void theLogsAreWrittenAsConfigured() throws Exception {
        LaunchedPeer peer = peer().set("audit", "on")
                .set("log.format", "json")
                .set("log.slowAfter", "1ms")
                .start();
        Path audit = peer.data.resolve("audit.log");

        peer.api().create("/audited", 0);
        await().until(() -> {
            peer.api().set("/audited", 500_000);
            return peer.log().contains("slow request");
        });
        await().untilAsserted(() -> assertThat(audit).content().contains("/audited"));
        peer.stop();

        assertThat(jsonLines(Files.readString(audit))).anySatisfy(line -> {
            assertThat(line.path("operation").asText()).isEqualTo("znode.create");
            assertThat(line.path("path").asText()).isEqualTo("/audited");
        });
        assertThat(jsonLines(peer.log())).isNotEmpty().allMatch(line -> line.has("level"));
    }

    /** Reading this configuration logs a warning before the peer knows the location of its audit log. */
    @Test
    void anEarlyWarningDoesNotFixTheLoggingConfiguration() throws Exception {
        Path audit = directory.resolve("elsewhere/who.log");
        LaunchedPeer peer = peer().set("data", "~/fluxkeeper-" + directory.getFileName())
                .set("audit", audit)
                .set("log.format", "json");
        Files.createDirectories(peer.data.resolveSibling("~/fluxkeeper-" + directory.getFileName()));
        peer.jvmOption("-Duser.home=" + directory).start();

        peer.api().create("/audited", 0);
        await().untilAsserted(() -> assertThat(audit).content().contains("/audited"));
        peer.stop();

        assertThat(jsonLines(peer.log()).get(0).toString()).contains("WARN", "using the data directory");
    }

    @Test
    void anAuditLogThatCannotBeOpenedIsReported() throws Exception {
        LaunchedPeer peer = peer().set("audit", directory).launch().awaitListening();

        assertThat(peer.log()).contains("ERROR", "audit log", directory.toString());
    }

    private static ApiClient fromOrigin(String origin, int port) {
        return ApiClient.connect(
                WebsocketClientTransport.create("127.0.0.1", port).header("Origin", origin));
    }

    /** The value of the first series; 0 if there is none. */
    private static double query(int port, String expression) throws IOException {
        URI page =
                URI.create("http://127.0.0.1:" + port + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
        try (var body = page.toURL().openStream()) {
            return JSON.readTree(body).at("/data/result/0/value/1").asDouble();
        }
    }

    private static List<JsonNode> jsonLines(String text) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            assertThat(line).startsWith("{");
            lines.add(JSON.readTree(line));
        }
        return lines;
    }
}
