package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.acceptance.Installation.Result;
import io.fluxkeeper.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Starts a single peer from the archive's files for containers and systemd, with their fixed ports and paths replaced. */
final class PackagedPeer {
    final Path secret;

    private final Installation test;
    private final Map<String, String> replacements = new HashMap<>();
    private final Map<String, String> variables = new HashMap<>();
    private ChildProcess process;

    PackagedPeer(Installation test) {
        this.test = test;
        secret = test.directory.resolve("secret");
        for (String port : List.of(":7400", ":7500", ":7600", ": 2181")) {
            replacements.put(port, port.replaceAll("\\d+", Integer.toString(test.port())));
        }
        for (String path : List.of("/run/secrets/fluxkeeper", "/etc/fluxkeeper.secret", "/secret/secret")) {
            replacements.put(path, secret.toString());
        }
        for (String path : List.of("/data/peer", "/var/lib/fluxkeeper")) {
            replacements.put(path, test.directory.resolve("peer").toString());
        }
        for (String path : List.of("/etc/fluxkeeper.yaml", "/etc/fluxkeeper/peer.yaml")) {
            replacements.put(path, test.directory.resolve("peer.yaml").toString());
        }
        replacements.put("/opt/fluxkeeper", Installation.home.toString());
    }

    String relocate(String text) {
        return Pattern.compile(
                        replacements.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|")))
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(replacements.get(found.group())));
    }

    PackagedPeer withSecret() throws IOException {
        Files.writeString(secret, Certificates.newSecret());
        return this;
    }

    PackagedPeer variable(String name, String value) {
        variables.put(name, value);
        return this;
    }

    PackagedPeer configure(String yaml) throws IOException {
        Files.writeString(test.directory.resolve("peer.yaml"), relocate(yaml));
        return this;
    }

    PackagedPeer start(Object... command) {
        List<Object> line = new ArrayList<>(List.of("env", "-C", test.directory));
        variables.put("FLUXKEEPER_SERVER_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1 -Dfluxkeeper.skipWarmup=true");
        variables.forEach((name, value) -> line.add(name + "=" + value));
        line.addAll(List.of(command));
        process = test.start(test.directory.resolve("peer.log"), line.toArray());
        return this;
    }

    /** Starts the first pod of these Kubernetes resources, as the only member. */
    PackagedPeer startPod(String resources) throws IOException {
        Map<String, JsonNode> byKind = new HashMap<>();
        new YAMLMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(resources)
                .forEachRemaining(resource -> byKind.put(resource.path("kind").asText(), resource));
        configure(byKind.get("ConfigMap")
                .at("/data/peer.yaml")
                .asText()
                .replaceAll("(?m)^  [23]: .*\n", "")
                .replaceAll("(?m)^  1: [^:]+", "  1: 127.0.0.1"));
        Map<String, String> ofPod = Map.of("PEER", "1", "NAMESPACE", "default");
        for (JsonNode variable : byKind.get("StatefulSet").at("/spec/template/spec/containers/0/env")) {
            String value = relocate(variable.path("value").asText());
            variables.put(
                    variable.path("name").asText(),
                    Pattern.compile("\\$\\((\\w+)\\)").matcher(value).replaceAll(found -> ofPod.get(found.group(1))));
        }
        variables.putAll(ofPod);
        return start(Installation.home.resolve("bin/fluxkeeper"), "server", "--config", "peer.yaml");
    }

    void assertRefuses(String... advice) {
        assertThat(process.awaitExit(SOON)).as(process.output()).isEqualTo(Main.WRONG_CONFIGURATION);
        assertThat(process.output()).contains(advice);
    }

    void assertOpen() throws Exception {
        awaitReady();
        assertThat(command("create", "/open").code()).isZero();
    }

    /** Checks through 127.0.0.1 that only the secret's holder gets data, and that probes and metrics need nothing. */
    void assertClosed() throws Exception {
        awaitReady();
        assertThat(http("/metrics")).contains("fluxkeeper_serving");
        Result created = command("--secret", secret, "create", "/kept", "hidden");
        assertThat(created.code()).as(created.output()).isZero();

        Path foreign = Files.writeString(test.directory.resolve("foreign"), Certificates.newSecret());
        assertThat(command("get", "/kept").output()).contains("requires TLS");
        assertThat(command("--ca", ca(), "get", "/kept").output()).contains("NO_AUTH");
        assertThat(command("--ca", ca(), "--secret", foreign, "get", "/kept").output())
                .contains("NO_AUTH");
        assertThat(http("/znode?path=/kept")).startsWith("HTTP/1.1 403");
    }

    /** Checks that the peer's certificate is valid for a name. */
    void assertCertifiedFor(String name) throws Exception {
        assertThat(command("--ca", ca(), "--server-name", name, "--secret", secret, "get", "/kept"))
                .isEqualTo(new Result(0, "hidden"));
    }

    /** Sends a four-letter word without TLS. */
    String word(String word) throws IOException {
        return Installation.exchange(word, port(": 2181"));
    }

    private Path ca() throws Exception {
        Path ca = test.directory.resolve("ca.pem");
        return Files.exists(ca)
                ? ca
                : Files.writeString(
                        ca, test.fluxkeeper("ca", "--secret", secret).output());
    }

    private void awaitReady() {
        assertThat(process.awaitLine(line -> line.contains(", data in ")))
                .contains(relocate("clients at 0.0.0.0:7400"));
        Installation.await().untilAsserted(() -> assertThat(http("/readyz")).startsWith("HTTP/1.1 200"));
    }

    private Result command(Object... arguments) throws Exception {
        List<Object> line = new ArrayList<>(List.of("-c", relocate("127.0.0.1:7400")));
        line.addAll(List.of(arguments));
        Result result = test.fluxkeeper(line.toArray());
        return new Result(result.code(), result.output().strip());
    }

    private String http(String path) throws IOException {
        return Installation.exchange(
                "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n", port(":7600"));
    }

    private int port(String fixed) {
        return Integer.parseInt(replacements.get(fixed).substring(1).strip());
    }
}
