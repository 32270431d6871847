package io.fluxkeeper.server.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;

/** A container's probe, with its delay, period, timeout and failure threshold. An absent probe keeps its initial result. */
final class HttpProbe {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final JsonNode container;
    private final JsonNode probe;
    private final String address;
    private Instant next;
    private int failures;
    private boolean passing;

    HttpProbe(JsonNode container, String name, String address, boolean initially) {
        this.container = container;
        this.probe = container.path(name);
        this.address = address;
        this.passing = initially;
        this.next = probe.isMissingNode()
                ? Instant.MAX
                : Instant.now().plusSeconds(probe.path("initialDelaySeconds").asInt());
    }

    /** Probes if that is due. */
    boolean isPassing() throws InterruptedException {
        if (Instant.now().isAfter(next)) {
            next = Instant.now().plusSeconds(probe.path("periodSeconds").asInt());
            failures = succeedsNow() ? 0 : failures + 1;
            passing = failures == 0
                    || (passing && failures < probe.path("failureThreshold").asInt());
        }
        return passing;
    }

    private boolean succeedsNow() throws InterruptedException {
        for (JsonNode port : container.path("ports")) {
            if (port.path("name").equals(probe.at("/httpGet/port"))) {
                URI page = URI.create("http://" + address + ":" + port.path("containerPort")
                        + probe.at("/httpGet/path").asText());
                HttpRequest request = HttpRequest.newBuilder(page)
                        .timeout(Duration.ofSeconds(probe.path("timeoutSeconds").asInt()))
                        .build();
                try {
                    return HTTP.send(request, HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            == 200;
                } catch (IOException unreachable) {
                    return false;
                }
            }
        }
        return false;
    }
}
