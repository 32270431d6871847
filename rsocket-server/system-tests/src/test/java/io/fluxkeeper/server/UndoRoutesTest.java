package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the past, reverts and purges through the admin port of a real peer. */
@Tag("slow")
class UndoRoutesTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final List<Acl> PROTECTED = AclFormat.parse("ip:127.0.0.1:cdrwa");

    @TempDir
    private static Path data;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient client;
    private static String token;

    @BeforeAll
    static void start() throws IOException {
        peer = new SinglePeerEnsemble(data, server -> server.set(ConfigKey.ADMIN, "127.0.0.1:0"));
        client = peer.client();
        token = Files.readString(data.resolve("operator.token")).strip();
        await().until(() -> send("GET", "/past").join().statusCode() == 200);
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static CompletableFuture<HttpResponse<String>> send(String method, String page) {
        return send(method, page, "");
    }

    private static CompletableFuture<HttpResponse<String>> send(String method, String page, String body) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + peer.server().adminAddress().orElseThrow() + page))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token)
                .timeout(SOON)
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode expect(int status, String method, String page) throws IOException {
        return expect(status, method, page, "");
    }

    private static JsonNode expect(int status, String method, String page, String body) throws IOException {
        HttpResponse<String> response = send(method, page, body).join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new ObjectMapper().readTree(response.body());
    }

    private static JsonNode get(String page) throws IOException {
        return expect(200, "GET", page);
    }

    private static JsonNode revert(int status, String path, Object at) throws IOException {
        String page = "/revert?path=" + path + "&at=" + at;
        return expect(status, "POST", page + "&code=" + get(page).get("code").asText());
    }

    private static Zxid put(String path, String text) {
        return client.at(path).put(text).block(SOON).mzxid();
    }

    private static Zxid fill(String parent, int count) {
        put(parent, "");
        return Flux.range(0, count)
                .<Operation>map(i -> new Operation.Create(
                        parent + "/" + i, ZnodeData.text("v" + i), CreateMode.PERSISTENT, PROTECTED))
                .buffer(1_000)
                .concatMap(client.raw()::multi)
                .blockLast(SOON)
                .zxid();
    }

    /** Returns the zxid of the last transaction. */
    private static String deleteAll(String path) throws IOException {
        JsonNode batch;
        do {
            batch = expect(200, "DELETE", "/znode?recursive=1&path=" + path);
        } while (batch.get("more").asBoolean());
        return batch.get("zxid").asText();
    }

    private static int childCount(String path) {
        return client.raw().get(path).block(SOON).stat().numChildren();
    }

    @Test
    void thePastIsPagedAndComparedUntilItIsPurged() throws IOException {
        Zxid good = fill("/paged", 5);
        put("/paged/1", "changed");
        put("/paged/2", "v2");
        client.raw().delete("/paged/3").block(SOON);
        String page = "/past?path=/paged&at=" + good;

        List<String> paths = new ArrayList<>();
        JsonNode part = get(page + "&limit=2");
        paths.addAll(part.findValuesAsText("path"));
        while (!part.get("next").isNull()) {
            part = get(page + "&limit=2&after=" + part.get("next").asText());
            paths.addAll(part.findValuesAsText("path"));
        }
        assertThat(paths).containsExactly("/paged", "/paged/0", "/paged/1", "/paged/2", "/paged/3", "/paged/4");
        JsonNode diff = get(page + "&changed=1");
        assertThat(diff.findValuesAsText("path")).containsExactly("/paged/1", "/paged/3");
        assertThat(diff.at("/items/0/then/data").binaryValue()).asString().isEqualTo("v1");

        JsonNode purged = expect(200, "DELETE", "/past?path=/paged");
        assertThat(purged.hasNonNull("warning")).isFalse();
        assertThat(expect(410, "GET", page).get("error").asText()).contains("purged");
        assertThat(get("/past?path=/paged").at("/reach/zxid")).isEqualTo(purged.get("zxid"));
    }

    @Test
    void aRevertNeedsTheCodeOfACurrentPreviewAndCanBeUndone() throws IOException {
        Zxid good = put("/coded", "good");
        put("/coded", "bad");
        String page = "/revert?path=/coded&at=" + good;
        String stale = get(page).get("code").asText();
        put("/coded", "newer");

        expect(409, "POST", page + "&code=" + stale);
        JsonNode done = revert(200, "/coded", good);
        assertThat(client.raw().get("/coded").block(SOON).text()).isEqualTo("good");
        revert(200, "/coded", done.get("before").asText());
        assertThat(client.raw().get("/coded").block(SOON).text()).isEqualTo("newer");
    }

    private static String text(String path) {
        return client.raw().get(path).block(SOON).text();
    }

    private static String withCode(String page) throws IOException {
        return page + "&code=" + get(page).get("code").asText();
    }

    @Test
    void aPartialRevertLeavesOutWhatHasChangedSinceItsPreview() throws IOException {
        Zxid good = fill("/partial", 5);
        List.of("0", "1", "2").forEach(name -> put("/partial/" + name, "bad"));
        String apply = withCode("/revert?path=/partial&partial=1&at=" + good);
        put("/partial/1", "newer");
        client.raw().setAcl("/partial/2", null, -1).block(SOON);
        put("/partial/3", "newer");
        client.raw().delete("/partial/4").block(SOON);
        put("/partial/added", "newer");

        expect(409, "POST", apply + "&reopen=1");
        expect(409, "POST", apply.replace("&partial=1", ""));
        JsonNode done = expect(200, "POST", apply);

        assertThat(done.get("leftOut").findValuesAsText("path"))
                .containsExactly("/partial/1", "/partial/2", "/partial/3", "/partial/4", "/partial/added");
        assertThat(done.get("leftOut").findValuesAsText("reason")).containsOnly("it has changed since the preview");
        assertThat(Stream.of("0", "1", "2", "3", "added").map(name -> text("/partial/" + name)))
                .containsExactly("v0", "newer", "bad", "newer", "newer");
        assertThat(peer.children("/partial")).doesNotContain("4");
    }

    @Test
    void aPartialRevertSucceedsBesideRunningWriters() throws IOException {
        Zxid good = fill("/running", 20);
        Disposable writers = Flux.range(10, 10)
                .flatMap(i -> Mono.defer(() -> client.at("/running/" + i).put("at " + System.nanoTime()))
                        .then(client.raw().create("/running/job-", null, CreateMode.PERSISTENT_SEQUENTIAL))
                        .flatMap(job -> client.raw().delete(job.path().value()))
                        .onErrorComplete(NoNodeException.class)
                        .repeat())
                .subscribe();
        try {
            for (int round = 0; round < 3; round++) {
                put("/running/0", "bad");
                expect(200, "POST", withCode("/revert?path=/running&partial=1&at=" + good));
                assertThat(text("/running/0")).isEqualTo("v0");
            }
        } finally {
            writers.dispose();
        }
    }

    @Test
    void aSkippedZnodeStaysAsItIsWhileItsDescendantsAreReverted() throws IOException {
        put("/skip/gone/child", "good");
        Zxid good = put("/skip/dir/child", "good");
        deleteAll("/skip/gone");
        List.of("/skip/dir", "/skip/dir/child", "/skip/new/a", "/skip/new/b").forEach(path -> put(path, "bad"));
        String page = "/revert?path=/skip&skip=/skip/dir&at=" + good;
        String more = "/skip/gone\n/skip/new/a\n";

        expect(400, "POST", page + "&preview=1", "/elsewhere");
        JsonNode preview = expect(200, "POST", page + "&preview=1", more);
        assertThat(text("/skip/dir/child")).isEqualTo("bad");
        JsonNode done =
                expect(200, "POST", page + "&code=" + preview.get("code").asText(), more);

        assertThat(done.get("leftOut")).isEqualTo(preview.get("leftOut"));
        assertThat(done.get("leftOut").findValuesAsText("path"))
                .containsExactly("/skip/dir", "/skip/gone", "/skip/gone/child", "/skip/new/a");
        assertThat(List.of(text("/skip/dir"), text("/skip/dir/child"))).containsExactly("bad", "good");
        assertThat(peer.children("/skip")).containsExactly("dir", "new");
        assertThat(peer.children("/skip/new")).containsExactly("a");
    }

    @Test
    void withOnlyAllOtherZnodesStayAndAreNotLeftOut() throws IOException {
        put("/only/other", "good");
        Zxid good = put("/only/config", "good");
        List.of("/only/other", "/only/config").forEach(path -> put(path, "bad"));
        String page = "/revert?path=/only&only=1&at=" + good;

        assertThat(expect(200, "POST", page + "&preview=1", "").get("steps")).isEmpty();
        JsonNode preview = expect(200, "POST", page + "&preview=1", "/only/config");
        put("/only/order", "paid");
        JsonNode done =
                expect(200, "POST", page + "&code=" + preview.get("code").asText(), "/only/config");

        assertThat(done.get("leftOut")).isEmpty();
        assertThat(List.of(text("/only/config"), text("/only/other"), text("/only/order")))
                .containsExactly("good", "bad", "paid");
    }

    @Test
    void thePartialCodeOfSomeZnodesRevertsNoOthers() throws IOException {
        put("/some/other", "good");
        Zxid good = put("/some/config", "good");
        List.of("/some/other", "/some/config").forEach(path -> put(path, "bad"));
        String page = "/revert?path=/some&partial=1&at=" + good;
        JsonNode preview = expect(200, "POST", page + "&only=1&preview=1", "/some/config");
        String apply = page + "&code=" + preview.get("code").asText();

        expect(409, "POST", apply);
        expect(409, "POST", apply + "&only=1", "/some/config\n/some/other");
        expect(409, "POST", withCode(page + "&skip=/some/other").replace("&skip=/some/other", ""));
        expect(200, "POST", apply + "&only=1", "/some/config");

        assertThat(List.of(text("/some/config"), text("/some/other"))).containsExactly("good", "bad");
    }

    @Test
    void theResultNamesTheParameterThatRestoresAZnodeThatWasCreatedAgain() throws IOException {
        put("/again/limit", "500");
        String page = "/revert?path=/again&deletion=" + deleteAll("/again");
        put("/again/limit", "10");

        JsonNode done = expect(200, "POST", withCode(page));
        assertThat(done.path("leftOut").toString())
                .isEqualTo("[{\"path\":\"/again/limit\",\"reason\":\"it was created again, with other data\","
                        + "\"restoredBy\":[\"overwrite\"]}]");

        assertThat(expect(200, "POST", withCode(page + "&overwrite=1")).get("leftOut"))
                .isEmpty();
        assertThat(text("/again/limit")).isEqualTo("500");
    }

    @Test
    void aDeleteThatPausedIsNotOfferedFromItsTail() throws IOException {
        fill("/paused", 10);
        client.raw().delete("/paused/0").block(SOON);
        Flux.range(1, 9)
                .delaySubscription(Duration.ofMillis(5_200))
                .concatMap(i -> client.raw().delete("/paused/" + i), 0)
                .blockLast(SOON.plusSeconds(6));
        client.raw().delete("/paused").block(SOON);

        String extended =
                expect(409, "GET", "/deletion?path=/paused").get("extended").asText();

        assertThat(get("/past?path=/paused&timeline=1").at("/items/0/extended").asText())
                .isEqualTo(extended);
        assertThat(get("/revert?path=/paused&deletion=" + extended)
                        .at("/counts/CREATE")
                        .asInt())
                .isEqualTo(11);
    }

    @Test
    void tenThousandProtectedZnodesComeBackFromBeforeTheirDeleteBegan() throws IOException {
        fill("/many", 10_000);

        String last = deleteAll("/many");

        JsonNode start = get("/deletion?path=/many");
        assertThat(get("/deletion?path=/many&zxid=" + last)).isEqualTo(start);
        assertThat(start.get("znodes").asInt()).isEqualTo(10_001);
        String page = "/revert?path=/many&at=" + start.get("at").asText();
        List<CompletableFuture<HttpResponse<String>>> together =
                Stream.generate(() -> send("GET", page)).limit(8).toList();
        assertThat(together.stream().map(response -> response.join().statusCode()))
                .containsOnly(200, 503);
        JsonNode preview = get(page);
        assertThat(preview.at("/counts/CREATE").asInt()).isEqualTo(10_001);
        assertThat(preview.get("steps")).hasSize(100);

        JsonNode done =
                expect(200, "POST", page + "&code=" + preview.get("code").asText());
        assertThat(done.get("applied")).isEqualTo(preview.get("transactions"));
        assertThat(childCount("/many")).isEqualTo(10_000);
        assertThat(get("/acl?path=/many/9999").get("acl").toString()).contains("ip:127.0.0.1");
    }

    @Test
    void aRevertThatStopsHalfwaySaysHowToUndoIt() throws IOException {
        Zxid good = fill("/tenant/app", 1_500);
        deleteAll("/tenant/app");
        expect(200, "PUT", "/quotas?path=/tenant&hardCount=1200");

        JsonNode stopped = revert(400, "/tenant/app", good);

        String before = stopped.get("before").asText();
        assertThat(stopped.get("error").asText()).contains("1 of 2 transactions were applied", "zxid " + before);
        assertThat(childCount("/tenant/app")).isPositive();
        revert(200, "/tenant/app", before);
        assertThat(childCount("/tenant")).isZero();
    }

    @Test
    void aTimeInTheFutureIsRefused() throws IOException {
        for (String page : List.of("/past", "/revert")) {
            assertThat(expect(400, "GET", page + "?path=/&at=2999-01-01T00:00:00Z")
                            .get("error")
                            .asText())
                    .contains("is in the future");
        }
    }

    @Test
    @Tag("long")
    void theConsoleUndoesItsDeleteOfTwoHundredMegabytes() throws IOException {
        Zxid good = Zxid.ZERO;
        for (int i = 0; i < 200; i++) {
            good = put("/huge/" + i, "x".repeat(1_000_000));
        }
        deleteAll("/huge");

        revert(200, "/huge", good);

        assertThat(childCount("/huge")).isEqualTo(200);
    }

    @Test
    void valuesThatDoNotFitIntoThePlanAreReadAsTheyAreWritten() throws IOException {
        Zxid good = Zxid.ZERO;
        for (int i = 0; i < 18; i++) {
            good = put("/heavy/" + i, i + "x".repeat(1_000_000));
        }
        deleteAll("/heavy");

        revert(200, "/heavy", good);
        for (int i = 0; i < 18; i++) {
            assertThat(client.raw().get("/heavy/" + i).block(SOON).text())
                    .startsWith(i + "x")
                    .hasSizeGreaterThan(1_000_000);
        }
    }

    @Test
    void purgingAMistypedPathGetsAWarning() throws Exception {
        assertThat(expect(200, "DELETE", "/past?path=/mistyped").path("warning").asText())
                .contains("check its spelling");
    }
}
