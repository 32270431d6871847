package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timeline's rows in the Java client, on the command line and on the admin port of a real peer. */
class TimelineRowsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path data;

    private SinglePeerEnsemble peer;
    private FluxkeeperClient client;
    private CommandLines cli;

    @BeforeEach
    void makeTwoMistakes() {
        peer = new SinglePeerEnsemble(data, server -> server.set(ConfigKey.ADMIN, "127.0.0.1:0"));
        client = peer.client();
        cli = new CommandLines(peer.address());
        for (String path : List.of("/app/config/a", "/app/config/b", "/app/flag", "/app/flag")) {
            client.at(path).put("value").block(SOON);
        }
        run(0, "--auth=deploy-7:secret delete -r /app/config");
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private String run(int code, String line) {
        CommandLines.Run run = cli.run(line.split(" ", -1));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return code == 0 ? run.out() : run.err();
    }

    private JsonNode get(int status, String parameters) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        "http://" + peer.server().adminAddress().orElseThrow() + "/past?timeline=1" + parameters))
                .header(
                        "Authorization",
                        "Bearer "
                                + Files.readString(data.resolve("operator.token"))
                                        .strip())
                .timeout(SOON)
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return JSON.readTree(response.body());
    }

    private static String row(JsonNode json) {
        return json.get("path").asText() + " " + json.get("count") + " "
                + json.get("by").asText();
    }

    private static List<String> rows(FluxkeeperClient reader) {
        return reader.timeline("/", TimelineQuery.FOLDED).block(SOON).events().stream()
                .map(event -> event.path() + " " + event.count() + " " + event.by())
                .toList();
    }

    @Test
    void allShowTheSameRowsAndARowCanBeUndoneAsPrinted() throws Exception {
        List<String> expected = List.of("/app/config 3 digest:deploy-7", "/app/flag 1 127.0.0.1");
        List<String> printed = new ArrayList<>();
        for (String line : run(0, "--json history --timeline /").lines().toList()) {
            printed.add(row(JSON.readTree(line)));
        }
        JsonNode page = get(200, "&fold=1");

        assertThat(rows(client)).isEqualTo(expected);
        assertThat(printed).isEqualTo(expected);
        assertThat(page.get("items")).map(TimelineRowsTest::row).isEqualTo(expected);
        assertThat(page.get("chart").findValues("deletes").stream()
                        .mapToInt(JsonNode::asInt)
                        .sum())
                .isEqualTo(3);
        assertThat(rows(peer.client(options -> options.root("/app")))).startsWith("/config 3 digest:deploy-7");

        String[] cells = run(0, "history --timeline /").lines().toList().get(1).split(" {2,}", -1);
        assertThat(cells).containsSequence("/app/config", "3 znodes deleted", "digest:deploy-7");
        run(0, "revert --yes " + cells[1] + " " + cells[4]);
        assertThat(peer.children("/app/config")).hasSize(2);
    }

    @Test
    void timeAndPathNarrowTheRows() throws Exception {
        assertThat(run(0, "history --timeline --since 1h --unfold /app/flag").lines())
                .hasSize(2);
        assertThat(run(1, "history --timeline --until 1h /")).contains("no readable deletion or change");
        assertThat(get(200, "&path=/app/flag&from=1h&to=2999-01-01T00:00:00Z").get("items"))
                .hasSize(1);
        assertThat(get(200, "&to=1h").get("items")).isEmpty();

        assertThat(run(2, "history --timeline --since 1m --until 1h /")).contains("must not be later");
        assertThat(run(2, "history --timeline --since soon /")).contains("must be an age");
        assertThat(run(2, "history --since 1h /")).contains("require --timeline");
        get(400, "&from=1m&to=1h");
        get(400, "&from=4:170");
    }

    @Test
    void aClosedEnsembleNamesClientsOnlyToOperators() throws IOException {
        run(0, "--token-file " + data.resolve("operator.token") + " users add --no-password anna");

        assertThat(rows(client)).hasSize(2).allMatch(row -> row.contains(" session s"));
        assertThat(rows(peer.operator())).startsWith("/app/config 3 digest:deploy-7");
    }
}
