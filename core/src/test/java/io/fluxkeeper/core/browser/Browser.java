package io.fluxkeeper.core.browser;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Headless Chromium, driven by ChromeDriver's HTTP interface (W3C WebDriver). */
public final class Browser implements AutoCloseable {
    private static final String DRIVER = "chromedriver";
    private static final List<String> ARGS =
            List.of("--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage");
    private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)|port not available");
    private static final int STARTS_MAX = 5;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final ChildProcess driver;
    private final URI session;

    private Browser(ChildProcess driver, int port) throws IOException, InterruptedException {
        this.driver = driver;
        URI sessions = URI.create("http://127.0.0.1:" + port + "/session");
        Map<String, ?> wanted =
                Map.of("capabilities", Map.of("alwaysMatch", Map.of("goog:chromeOptions", Map.of("args", ARGS))));
        session = URI.create(
                sessions + "/" + call("POST", sessions, wanted).get("sessionId").asText());
    }

    public static boolean isInstalled() {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, DRIVER)));
    }

    /** @param directory receives the driver's output */
    public static Browser start(Path directory) throws IOException, InterruptedException {
        return start(directory, STARTS_MAX);
    }

    /** The driver takes a free IPv6 port, and exits if a connection happens to use the IPv4 port with that number. */
    private static Browser start(Path directory, int startsLeft) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, DRIVER, "");
        ChildProcess driver =
                Launcher.command(DRIVER, "--port=0").outputTo(output).start();
        try {
            Matcher port = await().atMost(SOON).until(() -> PORT.matcher(driver.output()), Matcher::find);
            if (port.group(1) != null) {
                return new Browser(driver, Integer.parseInt(port.group(1)));
            }
        } catch (Throwable failed) {
            driver.close();
            throw failed;
        }
        driver.close();
        if (startsLeft == 1) {
            throw new IOException(DRIVER + " has found no free port in " + STARTS_MAX + " starts");
        }
        return start(directory, startsLeft - 1);
    }

    public void open(URI page) throws IOException, InterruptedException {
        call("POST", URI.create(session + "/url"), Map.of("url", page.toString()));
    }

    public void reload() throws IOException, InterruptedException {
        call("POST", URI.create(session + "/refresh"), Map.of());
    }

    public void deleteCookies() throws IOException, InterruptedException {
        devTools("Network.clearBrowserCookies", Map.of());
    }

    /** Returns the warnings and errors that the browser has logged since the last call. */
    public List<String> warnings() throws IOException, InterruptedException {
        return call("POST", URI.create(session + "/se/log"), Map.of("type", "browser"))
                .findValuesAsText("message");
    }

    /** Runs the script and returns its result. */
    public JsonNode run(String script, Object... args) throws IOException, InterruptedException {
        return call("POST", URI.create(session + "/execute/sync"), Map.of("script", script, "args", args));
    }

    /** Clicks the element with the mouse, as a user would. */
    public void click(String selector) throws IOException, InterruptedException {
        call("POST", element(selector, "click"), Map.of());
    }

    /** Sends the second click of a double click, however long ago the first one was. */
    public void clickAgain(String selector) throws IOException, InterruptedException {
        JsonNode box = run("return document.querySelector(arguments[0]).getBoundingClientRect().toJSON()", selector);
        double x = box.get("x").asDouble() + box.get("width").asDouble() / 2;
        double y = box.get("y").asDouble() + box.get("height").asDouble() / 2;
        for (String type : List.of("mousePressed", "mouseReleased")) {
            devTools(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 2));
        }
    }

    /** Sends the Enter that a keyboard repeats while the key is held down. */
    public void repeatEnter() throws IOException, InterruptedException {
        devTools(
                "Input.dispatchKeyEvent",
                Map.of(
                        "type",
                        "keyDown",
                        "key",
                        "Enter",
                        "text",
                        "\r",
                        "windowsVirtualKeyCode",
                        13,
                        "autoRepeat",
                        true));
    }

    /** Replaces the field's content by typing. */
    public void type(String selector, String text) throws IOException, InterruptedException {
        call("POST", element(selector, "clear"), Map.of());
        call("POST", element(selector, "value"), Map.of("text", text));
    }

    /** Selects the file in a file input. */
    public void upload(String selector, Path file) throws IOException, InterruptedException {
        call(
                "POST",
                element(selector, "value"),
                Map.of("text", file.toAbsolutePath().toString()));
    }

    public void downloadTo(Path directory) throws IOException, InterruptedException {
        devTools("Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    /** Sends keys to the focused element; WebDriver defines characters for special keys such as the arrows. */
    public void press(String keys) throws IOException, InterruptedException {
        call("POST", element(":focus", "value"), Map.of("text", keys));
    }

    /** The element's visible text; empty if the element is missing or hidden. */
    public String text(String selector) throws IOException, InterruptedException {
        return run(
                        "const it = document.querySelector(arguments[0]); return it?.checkVisibility() ? it.innerText : ''",
                        selector)
                .asText();
    }

    public void awaitText(String selector, String part) {
        await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> org.assertj.core.api.Assertions.assertThat(text(selector))
                        .contains(part));
    }

    public void photograph(Path file) throws IOException, InterruptedException {
        byte[] picture = Base64.getDecoder()
                .decode(call("GET", URI.create(session + "/screenshot"), null).asText());
        Files.write(file, picture);
    }

    /** Resizes the viewport, because a window cannot be as narrow as a phone. */
    public void resize(int width, int height) throws IOException, InterruptedException {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** @param scheme light or dark */
    public void prefer(String scheme) throws IOException, InterruptedException {
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    private void devTools(String command, Map<String, ?> parameters) throws IOException, InterruptedException {
        call("POST", URI.create(session + "/goog/cdp/execute"), Map.of("cmd", command, "params", parameters));
    }

    private URI element(String selector, String action) throws IOException, InterruptedException {
        JsonNode found =
                call("POST", URI.create(session + "/element"), Map.of("using", "css selector", "value", selector));
        return URI.create(session + "/element/" + found.elements().next().asText() + "/" + action);
    }

    private JsonNode call(String method, URI address, Object body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address)
                .method(
                        method,
                        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .header("Content-Type", "application/json")
                .timeout(SOON)
                .build();
        HttpResponse<String> answer = http.send(request, BodyHandlers.ofString());
        JsonNode value = JSON.readTree(answer.body()).get("value");
        if (answer.statusCode() != 200) {
            throw new IOException(address + ": " + value.get("message"));
        }
        return value;
    }

    /** Stops the driver, which also stops the browser. */
    @Override
    public void close() throws IOException, InterruptedException {
        try {
            call("DELETE", session, null);
        } finally {
            driver.close();
        }
    }
}
