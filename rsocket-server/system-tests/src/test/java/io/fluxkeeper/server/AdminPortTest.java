package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a real peer serves over HTTP, and who may access it. */
class AdminPortTest {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static FluxkeeperServer server;
    private static FluxkeeperClient client;
    private static String token;

    @BeforeAll
    static void start() throws IOException {
        server = FluxkeeperServer.builder()
                .dataDirectory(directory)
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate("digest", "ann:secret")
                .connect()
                .block(SOON);
        token = Files.readString(directory.resolve("operator.token")).strip();
    }

    @AfterAll
    static void stop() {
        client.close().block(SOON);
        server.stop().block(SOON);
    }

    private static HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + server.adminAddress().orElseThrow() + path))
                .timeout(SOON);
        if (headers.length > 0) {
            request.headers(headers);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode asOperator(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path, "Authorization", "Bearer " + token);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/livez", "/readyz"})
    void probesNeedNoCredentials(String path) throws Exception {
        HttpResponse<String> response = get(path);

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("{\"ok\":true}\n");
    }

    @Test
    void metricsAreInPrometheusOwnFormatWithBuckets() throws Exception {
        client.raw().create("/measured", null).block(SOON);

        String created =
                "fluxkeeper_client_requests_seconds_bucket{outcome=\"OK\",peer=\"1\",route=\"znode.create\",le=\"5.0\"}";
        await().until(() -> get("/metrics").body().contains(created));
        HttpResponse<String> response = get("/metrics");

        assertThat(response.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain"));
        assertThat(response.body())
                .contains("fluxkeeper_role{peer=\"1\"} 2.0")
                .contains("fluxkeeper_serving{peer=\"1\"} 1.0")
                .contains("fluxkeeper_journal_append_seconds_bucket{peer=\"1\",le=\"0.005\"}")
                .contains("jvm_memory_used_bytes");
    }

    @Test
    void zooKeeperClientRequestsAreCountedInTheSameMetrics() throws Exception {
        try (ZooKeeper other =
                new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 10_000, event -> {})) {
            other.getACL("/", null);
            other.getEphemerals();
        }

        String bucket =
                "fluxkeeper_client_requests_seconds_bucket{outcome=\"OK\",peer=\"1\",route=\"%s\",le=\"5.0\"} 1";
        await().untilAsserted(() -> assertThat(get("/metrics").body())
                .contains(bucket.formatted("acl.get"), bucket.formatted("zookeeper.other")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/status", "/connections", "/znodes", "/commands/monitor"})
    void detailedEndpointsRequireTheOperatorToken(String path) throws Exception {
        for (String credentials : List.of("Bearer wrong", "Bearer ", "Basic " + token, token)) {
            HttpResponse<String> refused = get(path, "Authorization", credentials);

            assertThat(refused.statusCode()).as(credentials).isEqualTo(401);
            assertThat(refused.headers().firstValue("WWW-Authenticate")).hasValue("Bearer");
            assertThat(refused.body()).contains("operator.token").doesNotContain(token);
        }
        assertThat(get(path).statusCode()).isEqualTo(401);
        assertThat(get(path, "Authorization", "bearer " + token).statusCode()).isEqualTo(200);
    }

    @Test
    void statusUsesTheSameFieldNamesAsTheCli() throws Exception {
        JsonNode status = asOperator("/status");

        List<String> names = new ArrayList<>();
        status.fieldNames().forEachRemaining(names::add);
        assertThat(names)
                .containsExactly(
                        "address",
                        "peer",
                        "role",
                        "epoch",
                        "zxid",
                        "lag",
                        "lastLogged",
                        "leader",
                        "serving",
                        "sessions",
                        "connections",
                        "watches",
                        "znodes",
                        "version",
                        "note");
        assertThat(status.get("role").asText()).isEqualTo("LEADING");
        assertThat(status.get("connections").asInt()).isEqualTo(1);
    }

    @Test
    void ensembleEndpointListsEachPeersStatus() throws Exception {
        JsonNode peers = asOperator("/ensemble");

        assertThat(peers).hasSize(1);
        assertThat(peers.get(0).get("address")).isEqualTo(asOperator("/status").get("address"));
        assertThat(peers.get(0).get("lag").asInt()).isZero();
    }

    @Test
    void connectionsEndpointShowsClientsWithoutSecrets() throws Exception {
        JsonNode page = asOperator("/connections");

        assertThat(page.get("items")).hasSize(1);
        JsonNode item = page.get("items").get(0);
        assertThat(item.get("protocol").asText()).isEqualTo("fluxkeeper");
        assertThat(item.get("address").asText()).startsWith("127.0.0.1:");
        assertThat(item.get("identities").toString()).isEqualTo("[\"ip:127.0.0.1\",\"digest:ann:x\"]");
        assertThat(page.get("next").isNull()).isTrue();
        assertThat(asOperator("/connections?after=" + item.get("id")).get("items"))
                .isEmpty();
    }

    @Test
    void znodesComeInPages() throws Exception {
        client.raw().create("/pages", null).block(SOON);
        for (String name : List.of("a", "b&c", "ü")) {
            client.raw()
                    .create("/pages/" + name, name.getBytes(StandardCharsets.UTF_8))
                    .block(SOON);
        }

        JsonNode first = asOperator("/znodes?path=/pages&limit=2");
        JsonNode second = asOperator("/znodes?path=%2Fpages&after=b%26c");

        assertThat(first.get("stat").get("numChildren").asInt()).isEqualTo(3);
        assertThat(first.get("items").findValuesAsText("name")).containsExactly("a", "b&c");
        assertThat(first.get("next").asText()).isEqualTo("b&c");
        assertThat(second.get("items").findValuesAsText("name")).containsExactly("ü");
        assertThat(second.get("items").get(0).get("stat").get("dataLength").asInt())
                .isEqualTo(2);
        assertThat(second.get("next").isNull()).isTrue();
    }

    @Test
    void invalidRequestsGetAnErrorMessage() throws Exception {
        String operator = "Bearer " + token;

        assertThat(get("/nothing").statusCode()).isEqualTo(404);
        assertThat(get("/nothing").body())
                .contains(
                        "/livez, /load, /metrics, /move, /past, /quotas, /readyz, /recipes, /revert, /samples, /settings, /status, /users, /users/, /znode, /znodes");
        HttpResponse<String> limit = get("/znodes?limit=0", "Authorization", operator);
        assertThat(limit.statusCode()).isEqualTo(400);
        assertThat(limit.body()).contains("limit must be a whole number from 1 to 100, not \\\"0\\\"");
        assertThat(get("/znodes?path=a", "Authorization", operator).statusCode())
                .isEqualTo(400);
        assertThat(get("/znodes?path=/absent", "Authorization", operator).body())
                .contains("/absent does not exist");
        assertThat(get("/znodes?pth=/", "Authorization", operator).body()).contains("unknown parameter pth");
        assertThat(get("/commands/dump", "Authorization", operator).statusCode())
                .isEqualTo(404);
        HttpRequest post = HttpRequest.newBuilder(
                        URI.create("http://" + server.adminAddress().orElseThrow() + "/livez"))
                .POST(HttpRequest.BodyPublishers.ofString("x"))
                .build();
        assertThat(HTTP.send(post, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(405);
    }

    @Test
    void servesZooKeeperAdminServerCommands() throws Exception {
        assertThat(get("/commands/ruok").body()).isEqualTo("{\"command\":\"ruok\",\"error\":null}\n");

        JsonNode monitor = asOperator("/commands/mntr");
        assertThat(monitor.get("server_state").asText()).isEqualTo("standalone");
        assertThat(monitor.get("znode_count").asInt()).isPositive();
        assertThat(monitor.get("command").asText()).isEqualTo("monitor");
        assertThat(asOperator("/commands/stats")
                        .get("server_stats")
                        .get("uptime")
                        .asLong())
                .isPositive();
        assertThat(asOperator("/commands/wchs").get("num_total_watches").asInt())
                .isZero();
        assertThat(asOperator("/commands/dirs").get("datadir_size").asLong()).isPositive();
        assertThat(asOperator("/commands/connections").get("connections")).isEmpty();
    }
}
