package io.fluxkeeper.samples.liveconfig;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.samples.liveconfig.RunningSample.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.samples.liveconfig.RunningSample.States;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Tests the events that a page receives, by reading them over HTTP. */
@Tag("slow")
class LiveConfigIT {
    private static final int CHANGES = 40;

    @TempDir
    private static Path directory;

    private static RunningSample sample;

    @BeforeAll
    static void start() throws IOException {
        sample = RunningSample.start(directory);
    }

    @AfterAll
    static void endsWithOpenPagesAndLeavesNothingBehind() throws Exception {
        try (RunningSample ending = sample;
                States page = ending.states()) {
            page.next(state -> true);
            assertThat(ending.end()).endsWith("All peers stopped, their data removed." + System.lineSeparator());
            try (Stream<Path> left = Files.list(ending.temporary())) {
                assertThat(left.filter(path -> path.getFileName().toString().startsWith("fluxkeeper")))
                        .isEmpty();
            }
        }
    }

    @Test
    void pageKeepsUpdatingAcrossLeaderFailure() throws Exception {
        try (States page = sample.states()) {
            JsonNode leader = peer(page.next(state -> peer(state, "leads") != null), "leads");
            sample.set("limits/requests", "101");
            page.next(state -> state.at("/applied/limits/requests").asInt() == 101);

            String number = "/peers/" + leader.get("number");
            assertThat(sample.ask("DELETE", number, "").statusCode()).isEqualTo(200);
            sample.set("limits/requests", "102");
            page.next(state -> state.at("/applied/limits/requests").asInt() == 102);
            page.next(state -> peer(state, "does not answer") != null && peer(state, "leads") != null);

            assertThat(sample.ask("PUT", number, "").statusCode()).isEqualTo(200);
            page.next(state -> peer(state, "leads") != null && peer(state, "does not answer") == null);
        }
    }

    private static JsonNode peer(JsonNode state, String role) {
        return StreamSupport.stream(state.get("peers").spliterator(), false)
                .filter(peer -> peer.get("role").asText().equals(role))
                .findFirst()
                .orElse(null);
    }

    @Test
    void staleUpdateIsRejectedWithAReason() throws Exception {
        int seen = entry(sample.state(state -> !state.get("entries").isEmpty()), "limits/connections")
                .get("version")
                .asInt();
        assertThat(sample.set("limits/connections", seen, "21").statusCode()).isEqualTo(200);

        var late = sample.set("limits/connections", seen, "22");
        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("Someone else changed this entry", "version " + (seen + 1));
        assertThat(sample.set("nothing", 0, "x").body()).contains("deleted");
        assertThat(sample.set("../members", -1, "x").statusCode()).isEqualTo(400);
        assertThat(sample.set("greeting", -1, "x".repeat(3_000)).body()).contains("2000");
    }

    @Test
    void lastValidConfigurationIsKeptUntilTheErrorIsFixed() throws Exception {
        try (States page = sample.states()) {
            sample.set("maintenance", "true");
            page.next(state -> state.at("/applied/maintenance").asBoolean());
            sample.set("maintenance", "perhaps");
            JsonNode failed = page.next(state -> state.hasNonNull("failure"));
            assertThat(failed.get("failure").asText()).contains("maintenance", "perhaps");
            assertThat(failed.at("/applied/maintenance").asBoolean()).isTrue();

            sample.set("maintenance", "true"); // the last valid value
            page.next(state -> !state.hasNonNull("failure"));
        }
    }

    @Test
    void reconnectingPageGetsOnlyTheCurrentState() throws Exception {
        sample.set("greeting", "before");
        try (States page = sample.states()) {
            page.next(state -> entry(state, "greeting").get("value").asText().equals("before"));
        }
        sample.set("greeting", "meanwhile");
        sample.state(state -> entry(state, "greeting").get("value").asText().equals("meanwhile"));
        try (States page = sample.states()) {
            JsonNode first = page.next(state -> true);
            assertThat(entry(first, "greeting").get("value").asText()).isEqualTo("meanwhile");
        }
    }

    /** A few states fit in the socket buffers, so those are still delivered. */
    @Test
    void slowPageGetsOnlyTheLatestState() throws Exception {
        makeStatesLarge();
        try (Socket browser = browser();
                States other = sample.states()) {
            for (int i = 1; i <= CHANGES; i++) {
                String value = "unread " + i;
                sample.set("greeting", value);
                other.next(state -> state.at("/applied/greeting").asText().equals(value));
            }

            BufferedReader lines = lines(browser);
            int events = 0;
            for (String line = lines.readLine(); !line.contains("unread " + CHANGES); line = lines.readLine()) {
                events += line.startsWith("data:") ? 1 : 0;
            }
            assertThat(events).isLessThan(CHANGES / 2);
        }
    }

    private static void makeStatesLarge() throws IOException, InterruptedException {
        JsonNode peers = sample.state(state -> state.get("peers").size() == 3).get("peers");
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(peers.findValuesAsText("address").toArray(String[]::new))
                .connect()
                .block(SOON);
        byte[] value = "x".repeat(State.VALUE_MAX).getBytes(StandardCharsets.UTF_8);
        Flux.range(0, 30)
                .concatMap(i -> client.at(Settings.PATH + "/large-" + i).create(value))
                .then(client.close())
                .block(SOON);
    }

    @Test
    void pageOverTheLimitIsRejectedWithAReason() throws Exception {
        List<Socket> browsers = new ArrayList<>();
        try {
            String answer = "";
            while (!answer.contains("503") && browsers.size() <= Pages.PAGES_MAX) {
                browsers.add(browser());
                answer = lines(browsers.get(browsers.size() - 1)).readLine();
            }
            assertThat(answer).contains("503");
            assertThat(sample.ask("GET", "/events", "").body()).contains("limit of 500 open pages");
        } finally {
            for (Socket browser : browsers) {
                browser.close();
            }
        }
        await().until(() -> lines(browser()).readLine().contains("200"));
    }

    /** Opens a socket that requests the event stream and reads only when the test does. */
    private static Socket browser() throws IOException {
        Socket browser = new Socket();
        browser.setReceiveBufferSize(4_096);
        browser.connect(new InetSocketAddress("127.0.0.1", sample.page().getPort()));
        browser.getOutputStream()
                .write("GET /events HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        return browser;
    }

    private static BufferedReader lines(Socket browser) throws IOException {
        return new BufferedReader(new InputStreamReader(browser.getInputStream(), StandardCharsets.UTF_8));
    }

    @Test
    void anotherInstanceIsAMemberUntilItEnds() throws Exception {
        try (States page = sample.states()) {
            JsonNode peers = page.next(state -> state.get("peers").size() == 3).get("peers");
            String addresses = String.join(",", peers.findValuesAsText("address"));
            try (RunningSample second = RunningSample.start(directory, "--connect", addresses, "--name", "second")) {
                page.next(state -> names(state).contains("second"));
                assertThat(second.ask("DELETE", "/peers/1", "").body()).contains("given with --connect");
                second.end();
            }
            page.next(state -> !names(state).contains("second"));
        }
    }

    private static List<String> names(JsonNode state) {
        return state.get("members").findValuesAsText("name");
    }
}
