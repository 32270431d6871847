package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines.Run;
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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import reactor.core.publisher.Flux;

/**
 * Finds flooding clients of both protocols through one peer of three. The light loads come first, while the peers still
 * count exactly, and the tests that restrict the ensemble come last.
 */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TopCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static EmbeddedEnsemble ensemble;
    private static CommandLines commands;

    @BeforeAll
    static void start() {
        ensemble = EmbeddedEnsemble.start(
                        3, peer -> peer.set(ConfigKey.ZOOKEEPER_PORT, "0").set(ConfigKey.ADMIN, "127.0.0.1:0"))
                .block(SOON);
        ensemble.ready().block(SOON);
        commands = new CommandLines(List.of(peer(1).clientAddress()));
    }

    @AfterAll
    static void stop() {
        ensemble.close().block(SOON);
    }

    private static FluxkeeperServer peer(int id) {
        return ensemble.peer(new PeerId(id)).orElseThrow();
    }

    private static String tokenFile() {
        return ensemble.dataDirectory(new PeerId(1)).resolve("operator.token").toString();
    }

    private static FluxkeeperClient client(int peer, String user) {
        return FluxkeeperClient.builder()
                .addresses(peer(peer).clientAddress().toString())
                .givenAddressesOnly()
                .authenticate("digest", user + ":s3cret")
                .connect()
                .block(SOON);
    }

    private static ZooKeeper zooKeeper(int peer, String user) throws IOException {
        ZooKeeper zooKeeper =
                new ZooKeeper(peer(peer).zooKeeperAddress().orElseThrow().toString(), 30_000, event -> {});
        zooKeeper.addAuthInfo("digest", (user + ":s3cret").getBytes(StandardCharsets.UTF_8));
        return zooKeeper;
    }

    /** Runs {@code top} over the longest window, and returns the rows of one type. */
    private static List<JsonNode> top(String type, String... options) throws IOException {
        Run run = commands.run(Stream.concat(Stream.of("--json", "top", "--window", "1m"), Stream.of(options))
                .toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).doesNotContain("s3cret");
        List<JsonNode> rows = new ArrayList<>();
        for (String line : run.lines()) {
            rows.add(JSON.readTree(line));
        }
        return rows.stream()
                .filter(row -> row.get("type").asText().equals(type))
                .toList();
    }

    private static String summary(JsonNode client) {
        return client.get("peer") + " " + client.get("protocol").asText() + " "
                + client.get("identities").path(0).asText() + " "
                + client.get("path").asText();
    }

    private static HttpResponse<String> http(String query, boolean asOperator) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create("http://" + peer(1).adminAddress().orElseThrow() + "/load" + query));
        if (asOperator) {
            request.header(
                    "Authorization",
                    "Bearer " + Files.readString(Path.of(tokenFile())).strip());
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    @Order(1)
    void clientsThatReconnectAllTheTimeAreOneRowEach() throws Exception {
        for (int i = 0; i < 20; i++) {
            client(2, "restless").close().block(SOON);
            try (ZooKeeper zooKeeper = zooKeeper(3, "restless")) {
                zooKeeper.exists("/again", false);
            }
        }

        List<JsonNode> rows = top("client", "--sort", "connects").stream()
                .filter(row -> row.get("peer").asInt() > 1)
                .limit(2)
                .toList();

        assertThat(rows)
                .extracting(TopCommandTest::summary)
                .containsExactlyInAnyOrder(
                        "2 fluxkeeper digest:restless:x null", "3 zookeeper digest:restless:x /again");
        assertThat(rows)
                .allSatisfy(row -> assertThat(row.get("connects").asInt()).isGreaterThanOrEqualTo(15));
    }

    @Test
    @Order(2)
    void largeValuesAreFoundInBothDirections() throws Exception {
        FluxkeeperClient reader = client(2, "reader");
        try (ZooKeeper writer = zooKeeper(3, "writer")) {
            writer.create(
                    "/large",
                    new byte[500_000],
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    org.apache.zookeeper.CreateMode.PERSISTENT);
        }
        reader.raw().sync().then(reader.raw().get("/large").repeat(3).then()).block(SOON);
        reader.close().block(SOON);

        List<JsonNode> rows = top("client", "--sort", "bytes", "-n", "2");

        assertThat(rows)
                .extracting(TopCommandTest::summary)
                .containsExactly("2 fluxkeeper digest:reader:x /large", "3 zookeeper digest:writer:x /large");
        assertThat(rows.get(0).get("bytes").asLong()).isBetween(2_000_000L, 2_010_000L);
        assertThat(rows.get(1).get("bytes").asLong()).isBetween(500_000L, 510_000L);
    }

    @Test
    @Order(3)
    void watchesCountAsReadsOfTheirPath() throws Exception {
        FluxkeeperClient watcher = client(1, "watcher");
        Flux.range(0, 20)
                .subscribe(i -> watcher.watch(WatchSpec.znode("/watched")).subscribe(event -> {}, ended -> {}));

        await().untilAsserted(() -> assertThat(top("path", "--sort", "reads"))
                .extracting(row -> row.get("path").asText() + " " + row.get("reads"))
                .contains("/watched 20"));
        watcher.close().block(SOON);
    }

    @Test
    @Order(4)
    void aFloodOfWritesBelowOneParentIsTracedToItsConnection() throws Exception {
        FluxkeeperClient flood = client(2, "flood");
        flood.raw().create("/jobs", null).block(SOON);
        String session = Flux.range(0, 2_000)
                .flatMap(i -> flood.raw().create("/jobs/" + i, null, CreateMode.EPHEMERAL), 100)
                .blockLast(SOON)
                .stat()
                .ephemeralOwner()
                .toString();

        JsonNode row = top("client", "--sort", "writes").get(0);

        assertThat(summary(row)).isEqualTo("2 fluxkeeper digest:flood:x /jobs/**");
        assertThat(row.get("session").asText()).isEqualTo(session);
        assertThat(row.get("connected").asBoolean()).isTrue();
        assertThat(row.get("writes").asInt()).isBetween(1_500, 2_500);
        assertThat(commands.run("clients", "--all").lines())
                .anyMatch(line -> line.contains(row.get("address").asText()) && line.contains(session));
        assertThat(top("path", "--sort", "writes").get(0).get("client")).isEqualTo(row.get("address"));
        flood.close().block(SOON);
        await().until(() ->
                !top("client", "--sort", "writes").get(0).get("connected").asBoolean());
    }

    @Test
    @Order(5)
    void aZooKeeperClientWithRejectedReadsIsFoundAfterItHasLeft() throws Exception {
        long session;
        try (ZooKeeper flood = zooKeeper(3, "lost")) {
            CountDownLatch answered = new CountDownLatch(5_000);
            for (int i = 0; i < 5_000; i++) {
                flood.getData("/missing", false, (code, path, context, data, stat) -> answered.countDown(), null);
            }
            assertThat(answered.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            session = flood.getSessionId();
        }
        await().until(() ->
                !top("client", "--sort", "rejected").get(0).get("connected").asBoolean());

        JsonNode row = top("client", "--sort", "rejected").get(0);

        assertThat(summary(row)).isEqualTo("3 zookeeper digest:lost:x /missing");
        assertThat(row.get("session").asText()).isEqualTo(new SessionId(session).toString());
        assertThat(row.get("rejected").asInt()).isBetween(3_750, 6_250);
        assertThat(row.get("reads")).isEqualTo(row.get("rejected"));
        assertThat(commands.run("top", "--window", "1m").out())
                .containsPattern(row.get("address").asText() + " closed +zookeeper +\\S+ +digest:lost:x +/missing");
        JsonNode overHttp =
                JSON.readTree(http("?seconds=60", true).body()).get(2).at("/clients/0");
        assertThat(overHttp.get("address")).isEqualTo(row.get("address"));
        assertThat(overHttp.at("/counts/rejected")).isEqualTo(row.get("rejected"));
    }

    @Test
    @Order(6)
    void reportsRepeatAndCanBeLimitedToTheNamedPeer() throws Exception {
        assertThat(top("peer", "--count", "2", "--interval", "10ms"))
                .extracting(row -> row.get("peer").asInt())
                .containsExactly(1, 2, 3, 1, 2, 3);
        assertThat(top("peer", "--direct")).hasSize(1);
        assertThat(http("", false).statusCode()).isEqualTo(401);
        assertThat(http("?seconds=61", true).body()).contains("seconds must be a whole number from 1 to 60");
    }

    @Test
    @Order(7)
    void onlyOperatorsSeePathsOnceAZnodeHasAnAcl() throws Exception {
        FluxkeeperClient owner = client(1, "owner");
        List<Acl> closed = List.of(new Acl(Acl.ALL, new Identity("auth", "")));
        owner.raw().create(CreateSpec.of("/vault").acl(closed)).block(SOON);
        owner.raw().create("/vault/merger", new byte[100_000]).block(SOON);
        owner.close().block(SOON);

        for (String scope : List.of("--once", "--direct")) {
            Run stranger = commands.run("top", "--window", "1m", "--sort", "bytes", scope);
            assertThat(stranger.out())
                    .contains("digest:owner:x", "Paths are hidden: this ensemble has ACLs")
                    .doesNotContain("merger", "/large");
        }
        assertThat(top("path", "--sort", "bytes", "--token-file", tokenFile()))
                .extracting(row -> row.get("path").asText())
                .contains("/vault/merger", "/large");
    }

    @Test
    @Order(8)
    void aClosedEnsembleAnswersOnlyOperatorsAndNamesAMissingPeer() throws Exception {
        assertThat(commands.run("--token-file", tokenFile(), "users", "add", "--no-password", "anna")
                        .code())
                .isZero();

        Run refused = commands.run("top", "--interval", "10ms");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("NO_AUTH: this ensemble has users, so only an operator");

        ensemble.stop(new PeerId(3)).block(SOON);
        Run partial = commands.run("--token-file", tokenFile(), "top", "--window", "1m");
        assertThat(partial.code()).isEqualTo(1);
        assertThat(partial.out()).contains("digest:flood:x");
        assertThat(partial.err()).contains("peer 3 did not answer");
        assertThat(JSON.readTree(http("", true).body()).at("/2/failure").asText())
                .contains("peer 3 did not answer");
    }
}
