package io.fluxkeeper.samples.systems;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** A JSON-over-HTTP client for a set of equivalent servers. It uses the response of the first server that answers. */
public final class JsonServers {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final List<String> addresses;
    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

    /** @param addresses the base URLs of all servers, each starting with {@code http://} */
    public JsonServers(List<String> addresses) {
        this.addresses = List.copyOf(addresses);
    }

    /**
     * Sends a GET request and returns the parsed response.
     *
     * @throws IOException if no server can respond, for example during failover
     */
    public JsonNode get(String path) throws IOException, InterruptedException {
        return sendToAny(path, HttpRequest.newBuilder());
    }

    /**
     * Posts the body as JSON and returns the parsed response.
     *
     * @throws IOException if no server accepts the request
     */
    public JsonNode post(String path, Object body) throws IOException, InterruptedException {
        return sendToAny(
                path,
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body))));
    }

    private JsonNode sendToAny(String path, HttpRequest.Builder request) throws IOException, InterruptedException {
        IOException failure = new IOException("no server address was given");
        for (String address : addresses) {
            try {
                HttpResponse<String> answer = http.send(
                        request.uri(URI.create(address + path)).timeout(TIMEOUT).build(),
                        HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() == 200) {
                    return json.readTree(answer.body());
                }
                failure = new IOException(address + " returned HTTP " + answer.statusCode() + " for " + path);
            } catch (IOException serverFailure) {
                failure = serverFailure;
            }
        }
        throw failure;
    }
}
