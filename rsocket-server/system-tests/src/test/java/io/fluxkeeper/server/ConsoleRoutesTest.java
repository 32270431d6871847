package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Tests the HTTP routes that the console and scripts use, on a real peer. */
@Tag("slow")
class ConsoleRoutesTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final BodyPublisher NOTHING = BodyPublishers.noBody();

    @TempDir
    static Path directory;

    private static FluxkeeperServer server;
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
        token = Files.readString(directory.resolve("operator.token")).strip();
    }

    @AfterAll
    static void stop() {
        server.stop().block(SOON);
    }

    private static HttpRequest request(String method, String page, BodyPublisher body) {
        return HttpRequest.newBuilder(
                        URI.create("http://" + server.adminAddress().orElseThrow() + page))
                .method(method, body)
                .header("Authorization", "Bearer " + token)
                .timeout(SOON)
                .build();
    }

    private static HttpResponse<String> send(String method, String page, BodyPublisher body)
            throws IOException, InterruptedException {
        return HTTP.send(request(method, page, body), BodyHandlers.ofString());
    }

    private static JsonNode done(String method, String page, String body) throws IOException, InterruptedException {
        HttpResponse<String> answer = send(method, page, body == null ? NOTHING : BodyPublishers.ofString(body));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }

    private static void refused(int status, String why, String method, String page)
            throws IOException, InterruptedException {
        HttpResponse<String> answer = send(method, page, NOTHING);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).contains(why);
    }

    @Test
    void aZnodeIsCreatedReadSetAndDeletedByItsVersion() throws Exception {
        refused(404, "/one does not exist", "GET", "/znode?path=/one");
        assertThat(done("POST", "/znode?path=/one", "büro").at("/stat/version").asInt())
                .isZero();
        refused(409, "/one", "POST", "/znode?path=/one");

        JsonNode read = done("GET", "/znode?path=/one", null);
        assertThat(read.get("text").asText()).isEqualTo("büro");
        assertThat(read.get("data").asText()).isEqualTo("YsO8cm8=");
        assertThat(read.get("whole").asBoolean()).isTrue();
        assertThat(read.get("acl").toString()).isEqualTo("[\"world:anyone:cdrwa\"]");

        assertThat(done("PUT", "/znode?path=/one&version=0", "two")
                        .at("/stat/version")
                        .asInt())
                .isEqualTo(1);
        refused(409, "version", "PUT", "/znode?path=/one&version=0");
        refused(409, "version", "DELETE", "/znode?path=/one&version=0");
        done("DELETE", "/znode?path=/one&version=1", null);
        refused(404, "/one does not exist", "GET", "/znode?path=/one");
    }

    @Test
    void recreatedZnodeIsTreatedAsADifferentZnode() throws Exception {

        String first = "/znode?path=/again&version=0&czxid="
                + done("POST", "/znode?path=/again", "").at("/stat/czxid").asText();
        done("DELETE", first, null);
        refused(404, "/again does not exist", "PUT", first);
        done("POST", "/znode?path=/again", "");
        refused(409, "created again", "PUT", first);
        refused(409, "created again", "DELETE", first);
        refused(400, "czxid must be a zxid like 4:17", "PUT", "/znode?path=/again&czxid=17");
    }

    @Test
    void lockHoldersAreShownForALongWaitQueue() throws Exception {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        client.raw().create("/line", null).block(SOON);
        client.raw()
                .create("/line/z-lock-", "first".getBytes(StandardCharsets.UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL)
                .block(SOON);
        Flux.range(0, 1_100)
                .flatMap(i -> client.raw().create("/line/a-lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL))
                .blockLast(SOON);

        assertThat(done("GET", "/holders?path=/line/free", null).get("items")).isEmpty();
        JsonNode line = done("GET", "/holders?path=/line", null);
        assertThat(line.at("/items/0/name").asText()).isEqualTo("first");
        assertThat(line.findValuesAsText("holds"))
                .hasSize(100)
                .startsWith("true")
                .containsOnlyOnce("true");
        assertThat(line.get("more").asInt()).isEqualTo(1_001);
        client.close().block(SOON);
    }

    @Test
    void recipesOfASubtreeAreListedUpToALimit() throws Exception {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        for (String lock : List.of("/held/a", "/held/deep/b")) {
            DistributedLock.of(LockSpec.exclusive(lock).heldBy("ada"))
                    .acquire(client)
                    .block(SOON);
        }

        JsonNode all = done("GET", "/recipes?path=/held", null);
        assertThat(all.findValuesAsText("path")).containsExactly("/held/a", "/held/deep/b");
        assertThat(all.at("/items/1/participants/0/address").asText()).startsWith("127.0.0.1:");
        assertThat(all.get("complete").asBoolean()).isTrue();
        JsonNode cut = done("GET", "/recipes?path=/held&limit=1", null);
        assertThat(cut.get("items")).hasSize(1);
        assertThat(cut.get("complete").asBoolean()).isFalse();
        assertThat(cut.get("stoppedBy").asText()).isEqualTo("recipes");
        refused(404, "/free does not exist", "GET", "/recipes?path=/free");
        refused(400, "limit must be a whole number from 1 to 500", "GET", "/recipes?limit=0");
        client.close().block(SOON);
    }

    @Test
    void invalidRequestsGetAnErrorMessage() throws Exception {
        refused(404, "does not exist", "POST", "/znode?path=/no/parent");
        done("POST", "/znode?path=/with/parent&parents=1", "x");
        refused(409, "/with", "DELETE", "/znode?path=/with");
        refused(405, "GET, POST, PUT and DELETE", "PATCH", "/znode?path=/with");
        refused(405, "supports only GET", "POST", "/znodes");
        refused(400, "unknown parameter versoin", "PUT", "/znode?path=/with&versoin=1");
        refused(400, "version must be a whole number", "PUT", "/znode?path=/with&version=x");
        refused(400, "the name parameter is required", "GET", "/find");
        HttpResponse<String> tooLong =
                send("PUT", "/znode?path=/with", BodyPublishers.ofByteArray(new byte[(1 << 20) + 1]));
        assertThat(tooLong.statusCode()).isEqualTo(413);
        assertThat(tooLong.body()).contains("at most 1048576 bytes, not 1048577");
    }

    @Test
    void writesRequireTheOperatorToken() throws Exception {
        HttpRequest stranger = HttpRequest.newBuilder(
                        URI.create("http://" + server.adminAddress().orElseThrow() + "/znode?path=/stranger"))
                .POST(BodyPublishers.ofString("x"))
                .build();

        assertThat(HTTP.send(stranger, BodyHandlers.discarding()).statusCode()).isEqualTo(401);
        refused(404, "/stranger does not exist", "GET", "/znode?path=/stranger");
    }

    @Test
    void longAndBinaryDataAreAbbreviatedForDisplay() throws Exception {
        byte[] binary = new byte[300_000];
        binary[0] = (byte) 0xff;
        assertThat(send("POST", "/znode?path=/long", BodyPublishers.ofByteArray(binary))
                        .statusCode())
                .isEqualTo(200);

        JsonNode read = done("GET", "/znode?path=/long", null);

        assertThat(read.get("whole").asBoolean()).isFalse();
        assertThat(read.get("text").isNull()).isTrue();
        assertThat(read.get("data").binaryValue()).hasSize(256 << 10);
        assertThat(read.at("/stat/dataLength").asInt()).isEqualTo(300_000);

        String rest = "/znode?path=/long&offset=262144&mzxid="
                + read.at("/stat/mzxid").asText();
        assertThat(done("GET", rest, null).get("data").binaryValue()).hasSize(300_000 - (256 << 10));
        done("PUT", "/znode?path=/long", "short");
        refused(409, "/long", "GET", rest);
    }

    @Test
    void znodesAreFoundByTheirNames() throws Exception {
        done("POST", "/znode?path=/shelf/deep/Needle-1&parents=1", "");
        done("POST", "/znode?path=/needles", "");

        assertThat(done("GET", "/find?name=needle", null).toString())
                .isEqualTo("{\"items\":[\"/needles\",\"/shelf/deep/Needle-1\"],\"complete\":true}");
        assertThat(done("GET", "/find?name=needle&path=/shelf", null).get("items"))
                .hasSize(1);
        assertThat(done("GET", "/find?name=elf/de", null).get("items")).hasToString("[\"/shelf/deep\"]");
        refused(404, "/absent does not exist", "GET", "/find?name=needle&path=/absent");
    }

    @Test
    void anExactPathIsFoundFirstAndOnlyWithinTheSubtree() throws Exception {
        done("POST", "/znode?path=/Exact/hit&parents=1", "");
        done("POST", "/znode?path=/exact/hit&parents=1", "");

        assertThat(done("GET", "/find?name=/exact/hit", null).get("items"))
                .hasToString("[\"/exact/hit\",\"/Exact/hit\"]");
        assertThat(done("GET", "/find?name=/exact/hit&path=/Exact", null).get("items"))
                .hasToString("[\"/Exact/hit\"]");
    }

    @Test
    void changesAreStreamedLive() throws Exception {
        HttpResponse<InputStream> stream =
                HTTP.send(request("GET", "/changes?path=/seen", NOTHING), BodyHandlers.ofInputStream());
        try (BufferedReader events = new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
            assertThat(stream.headers().firstValue("Content-Type")).hasValue("text/event-stream");
            assertThat(next(events).get("type").asText()).isEqualTo("BEGIN");

            done("POST", "/znode?path=/seen", "a");
            done("POST", "/znode?path=/unseen", "a");
            JsonNode created = next(events);
            done("DELETE", "/znode?path=/seen", null);
            JsonNode deleted = next(events);

            assertThat(created.get("type").asText()).isEqualTo("CREATED");
            assertThat(created.get("path").asText()).isEqualTo("/seen");
            assertThat(created.at("/stat/dataLength").asInt()).isEqualTo(1);
            assertThat(deleted.get("type").asText()).isEqualTo("DELETED");
        }
    }

    private static JsonNode next(BufferedReader events) throws IOException {
        String line = events.readLine();
        while (!line.startsWith("data: ")) {
            line = events.readLine();
        }
        return new ObjectMapper().readTree(line.substring("data: ".length()));
    }

    @Test
    void consoleFilesArePublicAndHaveAStrictContentSecurityPolicy() throws Exception {
        HttpResponse<String> page = HTTP.send(
                HttpRequest.newBuilder(
                                URI.create("http://" + server.adminAddress().orElseThrow() + "/console"))
                        .build(),
                BodyHandlers.ofString());

        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.headers().firstValue("Content-Type")).hasValue("text/html; charset=utf-8");
        assertThat(page.headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy).contains("default-src 'none'", "script-src 'self'"));
    }

    @Test
    void everyFileThatTheConsoleLoadsIsServedByThePeer() throws Exception {
        Pattern reference =
                Pattern.compile("(?:src|href)=\"([^#\"]+\\.(?:js|css))\"|(?:from |new URL\\()\"([^\"]+\\.js)\"");
        URI page = URI.create("http://" + server.adminAddress().orElseThrow() + "/console");
        List<URI> files = new ArrayList<>(List.of(page));
        for (int next = 0; next < files.size(); next++) {
            URI file = files.get(next);
            assertThat(file.getAuthority()).isEqualTo(page.getAuthority());
            HttpResponse<String> response =
                    HTTP.send(HttpRequest.newBuilder(file).build(), BodyHandlers.ofString());
            assertThat(response.statusCode()).as(file.getPath()).isEqualTo(200);
            reference
                    .matcher(response.body())
                    .results()
                    .map(found -> file.resolve(found.group(found.group(1) == null ? 2 : 1)))
                    .filter(found -> !files.contains(found))
                    .forEach(files::add);
        }
        assertThat(files).map(URI::getPath).contains("/console/stream-worker.js", "/console/diff/diff.min.js");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/acl", "/children", "/count", "/connection", "/samples", "/users", "/users/a", "/quotas"})
    void routesRequireAnOperatorAndKnownParameters(String page) throws Exception {
        HttpRequest stranger =
                HttpRequest.newBuilder(request("GET", page, NOTHING).uri()).build();
        assertThat(HTTP.send(stranger, BodyHandlers.discarding()).statusCode()).isEqualTo(401);
        refused(400, "unknown parameter", "GET", page + "?typo=1");
    }

    @ParameterizedTest
    @CsvSource({
        "400, root, POST, /znode?path=/",
        "400, /, DELETE, /znode?recursive=1",
        "400, /zookeeper, DELETE, /znode?path=/zookeeper&recursive=1",
        "400, SCHEME:ID:PERMISSIONS, PUT, /acl",
        "405, GET and PUT, DELETE, /acl",
        "400, must be a zxid like 4:17 or a time, GET, /past?at=yesterday",
        "400, must be a zxid like 4:17 or a time, GET, /past?at=99999999999:1",
        "400, earlier page, GET, /past?path=/a&at=1:1&after=/b",
        "400, earlier page, GET, /past?path=/a&at=0x10000000001&after=/b",
        "400, UTC, GET, /past?at=yesterday%2023:50",
        "410, the earliest time is, GET, /past?at=yesterday%2012:00%20UTC",
        "410, the earliest time is, GET, /revert?path=/&at=1w",
        "400, not kept, GET, /past?path=/zookeeper",
        "410, the earliest time is, GET, /revert?path=/&at=2001-01-01T00:00:00Z",
        "400, path is required, DELETE, /past",
        "405, GET and DELETE, POST, /past?path=/a",
        "400, at is required, GET, /revert?path=/a",
        "400, path is required, POST, /revert?at=1:1&code=x",
        "400, code is required, POST, /revert?path=/a&at=1:1",
        "404, found no deletion, GET, /deletion?path=/never",
        "400, transaction that deleted, GET, /deletion?path=/a&zxid=0:0",
        "404, does not exist, GET, /count?path=/absent",
        "404, does not exist, GET, /children?path=/absent",
        "400, must be a path below /zookeeper, GET, /count?path=/zookeeper&after=/a",
        "400, id parameter, GET, /connection",
        "404, not open, GET, /connection?id=999999999",
        "400, user name, POST, /users",
        "400, empty, PUT, /users/nobody",
        "404, does not exist, DELETE, /users/nobody",
        "405, only POST, GET, /move?path=/a&to=/b",
        "400, to is required, POST, /move?path=/a",
        "400, must not contain each other, POST, /move?path=/a&to=/a/b",
        "404, does not exist, POST, /move?path=/absent&to=/b",
        "400, must not exceed, PUT, /quotas?path=/a&softBytes=2KiB&hardBytes=1KiB",
        "400, at least one limit, POST, /quotas?path=/a&hardCount=none",
        "400, at least one limit, PUT, /quotas?path=/a",
        "400, cannot have a quota, PUT, /quotas?hardCount=1",
        "404, does not exist, PUT, /quotas?path=/absent&hardCount=1"
    })
    void invalidAdministrationIsRejected(int status, String why, String method, String page) throws Exception {
        refused(status, why, method, page);
    }

    @Test
    void subtreeIsFilteredCountedAndDeletedInParts() throws Exception {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .connect()
                .block(SOON);
        done("POST", "/znode?path=/many/n/n-1&parents=1", "");
        done("POST", "/znode?path=/many-more", "");
        Flux.range(0, 1_100)
                .flatMap(i -> client.raw().create("/many/N-" + i, null))
                .blockLast(SOON);
        client.close().block(SOON);

        JsonNode first = done("GET", "/children?path=/many&filter=n-10", null);
        assertThat(first.get("matches").asInt()).isEqualTo(111);
        assertThat(first.get("items")).hasSize(100);
        JsonNode last = done(
                "GET",
                "/children?path=/many&filter=n-10&after=" + first.get("next").asText(),
                null);
        assertThat(last.get("items")).hasSize(11);
        assertThat(last.get("next").isNull()).isTrue();
        assertThat(done("GET", "/count?path=/many", null)).hasToString("{\"count\":1102,\"next\":null}");

        String delete = "/znode?path=/many&recursive=1";
        refused(409, "version", "DELETE", delete + "&version=1");
        refused(409, "created again", "DELETE", delete + "&czxid=0:1");
        assertThat(done("DELETE", delete, null).toString()).contains("\"deleted\":1000,\"more\":true");
        assertThat(done("DELETE", delete, null).toString()).contains("\"deleted\":103,\"more\":false");
    }

    @Test
    void aclKeepsItsDigestsWhenReadAndWrittenBack() throws Exception {
        String entry = "digest:anna:Wap/fLaD11BLJBT+7fkDcVxaT7c=:r";
        done("POST", "/znode?path=/private", "");
        done("PUT", "/acl?path=/private&version=0", entry);
        assertThat(done("GET", "/acl?path=/private", null).at("/acl/0").asText())
                .isEqualTo(entry);
        assertThat(done("GET", "/znode?path=/private", null).at("/acl/0").asText())
                .isEqualTo(entry);
    }

    @Test
    void anAclThatLeavesDescendantsMoreOpenNeedsAChoiceAndMayNotNameAMissingUser() throws Exception {
        String closed = "ip:10.0.0.1:cdrwa";
        done("POST", "/znode?path=/team/db/password&parents=1", "secret");
        HttpResponse<String> typo = send("PUT", "/acl?path=/team&recursive=1", BodyPublishers.ofString("user:ana:r"));
        assertThat(typo.statusCode()).isEqualTo(400);
        assertThat(typo.body()).contains("there is no user ana");

        HttpResponse<String> undecided = send("PUT", "/acl?path=/team", BodyPublishers.ofString(closed));
        assertThat(undecided.statusCode()).isEqualTo(428);
        assertThat(undecided.body()).contains("/team/db would stay more open");

        done("PUT", "/acl?path=/team&recursive=0", closed);
        assertThat(done("GET", "/acl?path=/team/db", null).at("/acl/0").asText())
                .isEqualTo("world:anyone:cdrwa");
        assertThat(done("PUT", "/acl?path=/team&recursive=1", closed).toString())
                .contains("\"changed\":2,\"next\":null");
        assertThat(done("GET", "/acl?path=/team/db/password", null).at("/acl/0").asText())
                .isEqualTo(closed);
        done("PUT", "/acl?path=/team", closed + ",ip:10.0.0.2:r");
    }

    @Test
    void userGetsAPasswordAndIsListedWithoutItsHash() throws Exception {
        assertThat(done("GET", "/users", null).get("items")).isEmpty();
        done("POST", "/users/carl", "");
        refused(409, "carl", "POST", "/users/carl");
        done("PUT", "/users/carl", "sécret");

        assertThat(done("GET", "/users", null).get("items"))
                .hasToString("[{\"name\":\"carl\",\"password\":true,\"tokens\":[],\"operator\":false}]");
        FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate("user", "carl:sécret")
                .connect()
                .flatMap(FluxkeeperClient::close)
                .block(SOON);
        done("DELETE", "/users/carl", null);
    }

    @Test
    void watchesOfAZooKeeperClientAreListed() throws Exception {
        ZooKeeper client = new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 30_000, event -> {});
        try {
            client.exists("/awaited", true);
            JsonNode all = done("GET", "/connections", null).get("items");
            JsonNode details =
                    done("GET", "/connection?id=" + all.get(all.size() - 1).get("id"), null);
            assertThat(details.get("watches")).hasToString("[{\"path\":\"/awaited\",\"kind\":\"DATA\"}]");
            assertThat(details.get("sessions")).hasSize(1);
        } finally {
            client.close();
        }
    }
}
