package io.fluxkeeper.samples.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Observes a peer through its admin port. */
record FluxkeeperProbe(Path directory, int adminPort) implements ServerProbe {
    private static final int SILENCE_MILLIS_MAX = 60_000;

    @Override
    public Counters counters() throws IOException {
        return parseCounters(text("/metrics"));
    }

    static Counters parseCounters(String metrics) {
        return new Counters(
                metric(metrics, "scrub_step_seconds_count"),
                metric(metrics, "scrub_passes_total"),
                metric(metrics, "store_commit_seconds_sum"),
                0);
    }

    private static double metric(String metrics, String name) {
        Matcher line = Pattern.compile("fluxkeeper_" + name + "\\{.*} (\\S+)").matcher(metrics);
        return line.find() ? Double.parseDouble(line.group(1)) : 0;
    }

    @Override
    public Optional<LogStarts> logStarts() throws IOException {
        // Asking for the history before the first write saves the peer a scan of its change log.
        return Optional.of(
                new LogStarts(field("/past?path=/", "/reach/zxid"), field("/history?path=/&at=0:1", "/keptFrom")));
    }

    private String field(String request, String pointer) throws IOException {
        return new ObjectMapper().readTree(text(request)).at(pointer).asText();
    }

    @Override
    public long backUp() throws IOException {
        try (InputStream backup = open("/backup")) {
            return backup.transferTo(OutputStream.nullOutputStream());
        }
    }

    private String text(String request) throws IOException {
        try (InputStream body = open(request)) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private InputStream open(String request) throws IOException {
        URLConnection connection =
                URI.create("http://127.0.0.1:" + adminPort + request).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(SILENCE_MILLIS_MAX);
        connection.setReadTimeout(SILENCE_MILLIS_MAX);
        connection.setRequestProperty("Accept", "*/*");
        Path token = directory.resolve("operator.token");
        if (Files.exists(token)) {
            connection.setRequestProperty(
                    "Authorization", "Bearer " + Files.readString(token).strip());
        }
        return connection.getInputStream();
    }
}
