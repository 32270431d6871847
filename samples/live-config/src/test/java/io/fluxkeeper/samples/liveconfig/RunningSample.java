package io.fluxkeeper.samples.liveconfig;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Runs the packaged jar in a child process, as the sample's README describes. */
final class RunningSample implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern ADDRESS = Pattern.compile("Open (http://127\\.0\\.0\\.1:\\d+)");

    private final HttpClient http = HttpClient.newHttpClient();
    private final ChildProcess process;
    private final Path temporary;
    private final URI page;

    private RunningSample(ChildProcess process, Path temporary, URI page) {
        this.process = process;
        this.temporary = temporary;
        this.page = page;
    }

    static RunningSample start(Path directory, String... args) throws IOException {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));
        Path output = Files.createTempFile(directory, "output", "");
        ChildProcess process = Launcher.java("-Xmx384m", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary)
                .jar(Path.of("target", "live-config.jar"), List.of(args))
                .outputTo(output)
                .start();
        try {
            await().atMost(SOON)
                    .until(() -> !process.isAlive()
                            || ADDRESS.matcher(process.output()).find());
            Matcher said = ADDRESS.matcher(process.output());
            assertThat(said.find()).as(process.output()).isTrue();
            return new RunningSample(process, temporary, URI.create(said.group(1)));
        } catch (Throwable failed) {
            process.close();
            throw failed;
        }
    }

    URI page() {
        return page;
    }

    /** Opens the event stream that a page would receive. */
    States states() throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(page.resolve("/events")).timeout(SOON).build();
        return new States(http.send(request, BodyHandlers.ofLines()));
    }

    JsonNode state(Predicate<JsonNode> wanted) throws IOException, InterruptedException {
        try (States states = states()) {
            return states.next(wanted);
        }
    }

    HttpResponse<String> set(String path, int version, String value) throws IOException, InterruptedException {
        String query = "?version=" + version + "&path=" + URLEncoder.encode(path, StandardCharsets.UTF_8);
        return ask("PUT", "/settings" + query, value);
    }

    /** Sets the value regardless of its current version. */
    void set(String path, String value) throws IOException, InterruptedException {
        assertThat(set(path, -1, value).statusCode()).isEqualTo(200);
    }

    HttpResponse<String> ask(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(page.resolve(path))
                .method(method, BodyPublishers.ofString(body))
                .header("Content-Type", "text/plain;charset=UTF-8")
                .timeout(SOON)
                .build();
        return http.send(request, BodyHandlers.ofString());
    }

    /** Stops the process gracefully, as Ctrl+C does, and returns its output. */
    String end() {
        process.terminate();
        process.awaitExit(SOON);
        return process.output();
    }

    Path temporary() {
        return temporary;
    }

    @Override
    public void close() {
        process.close();
    }

    static JsonNode entry(JsonNode state, String path) {
        return StreamSupport.stream(state.get("entries").spliterator(), false)
                .filter(entry -> entry.get("path").asText().equals(path))
                .findFirst()
                .orElseThrow();
    }

    /** The stream of states sent to one page. */
    static final class States implements AutoCloseable {
        private final HttpResponse<Stream<String>> answer;
        private final Iterator<String> lines;
        private JsonNode last;

        States(HttpResponse<Stream<String>> answer) {
            this.answer = answer;
            this.lines = answer.body().iterator();
        }

        /**
         * Returns the last state if it matches, or else waits for one that does. Only the test's timeout ends the wait.
         */
        JsonNode next(Predicate<JsonNode> wanted) throws IOException {
            if (last != null && wanted.test(last)) {
                return last;
            }
            while (lines.hasNext()) {
                String line = lines.next();
                if (line.startsWith("data:")) {
                    last = JSON.readTree(line.substring("data:".length()));
                    if (wanted.test(last)) {
                        return last;
                    }
                }
            }
            throw new AssertionError("the stream ended");
        }

        @Override
        public void close() {
            answer.body().close();
        }
    }
}
