package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests admin port access for users that the configuration lists as operators. */
class AdminPortUsersTest {
    /** Shorter than the interval of the stream's keep-alive comments. */
    private static final Duration PROMISED_END = Duration.ofSeconds(10);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static FluxkeeperServer server;
    private static FluxkeeperClient operator;

    @BeforeAll
    static void start() throws IOException {
        server = FluxkeeperServer.builder()
                .dataDirectory(directory)
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.SUPER, "user:anna")
                .set(ConfigKey.REQUIRED, "user")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        operator = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate(
                        "super",
                        Files.readString(directory.resolve("operator.token")).strip())
                .connect()
                .block(SOON);
        operator.admin().users().add("anna", "secret").block(SOON);
        operator.admin().users().add("bert", null).block(SOON);
    }

    @AfterAll
    static void stop() {
        operator.close().block(SOON);
        server.stop().block(SOON);
    }

    private static HttpResponse<String> as(String proof) throws IOException, InterruptedException {
        return as(proof, "/connections");
    }

    private static HttpResponse<String> as(String proof, String page) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + server.adminAddress().orElseThrow() + page))
                .header("Authorization", "Bearer " + proof)
                .timeout(SOON)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void operatorTokenGrantsAccessUntilRevoked() throws Exception {
        String token = operator.admin().users().addToken("anna", "curl").block(SOON);

        assertThat(as("anna:" + token).statusCode()).isEqualTo(200);
        HttpResponse<String> wrong = as("anna:" + token + "0");
        assertThat(wrong.statusCode()).isEqualTo(401);
        assertThat(wrong.headers().firstValue("WWW-Authenticate")).hasValue("Bearer");
        assertThat(wrong.body()).contains("wrong user name, password or token").doesNotContain(token);

        operator.admin().users().removeToken("anna", "curl").block(SOON);
        assertThat(as("anna:" + token).statusCode()).isEqualTo(401);
    }

    @Test
    void streamEndsWhenItsTokenIsRevoked() throws Exception {
        String token = operator.admin().users().addToken("anna", "stream").block(SOON);
        HostPort address = server.adminAddress().orElseThrow();
        try (Socket socket = new Socket(address.host(), address.port())) {
            socket.setSoTimeout((int) PROMISED_END.toMillis());
            socket.getOutputStream()
                    .write(("GET /changes HTTP/1.1\r\nHost: peer\r\nAuthorization: Bearer anna:" + token + "\r\n\r\n")
                            .getBytes(US_ASCII));
            assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII))
                    .isEqualTo("HTTP/1.1 200");

            operator.admin().users().removeToken("anna", "stream").block(SOON);

            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .contains("BEGIN");
        }
    }

    @Test
    void ensembleEndpointAuthenticatesToPeersThatRequireAUser() throws Exception {
        String token = operator.admin().users().addToken("anna", "status").block(SOON);

        for (String proof : List.of(
                "anna:" + token,
                Files.readString(directory.resolve("operator.token")).strip())) {
            assertThat(as(proof, "/ensemble").body()).contains("\"role\":\"LEADING\"");
        }
    }

    @Test
    void nonOperatorUserIsRejectedWithAReason() throws Exception {
        String token = operator.admin().users().addToken("bert", "curl").block(SOON);

        HttpResponse<String> refused = as("bert:" + token);

        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("this user is not an operator; operators are listed in access.super");
        assertThat(as("nobody:" + token).statusCode()).isEqualTo(401);
        assertThat(as("anna:secret").statusCode()).isEqualTo(401); // only the client port accepts passwords
    }

    @Test
    void anOperatorWhoReplacesTheirOwnTokenGetsTheNewOne() throws Exception {
        String token = operator.admin().users().addToken("anna", "own").block(SOON);
        URI uri = URI.create("http://" + server.adminAddress().orElseThrow() + "/users/anna?program=own");

        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(uri)
                        .header("Authorization", "Bearer anna:" + token)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(response.body()).contains("\"replaced\":true", "\"token\":");
        assertThat(as("anna:" + token).statusCode()).isEqualTo(401);
    }

    @Test
    void aCommandThatReplacesItsOwnTokenPrintsTheNewOne() throws Exception {
        String token = operator.admin().users().addToken("anna", "cli").block(SOON);

        CommandLines.Run run = new CommandLines(server.clientAddress().toString())
                .run("--auth", "user:anna:" + token, "users", "token", "--replace", "anna", "cli");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(as("anna:" + run.out().strip()).statusCode()).isEqualTo(200);
    }

    @Test
    void anAclForAMistypedUserIsRefused() {
        CommandLines commands = new CommandLines(server.clientAddress().toString());
        String token = "--token-file=" + directory.resolve("operator.token");

        assertThat(commands.run(token, "create", "--acl", "user:ana:r", "/acl").err())
                .contains("there is no user ana");
        assertThat(commands.run(token, "setacl", "/acl", "user:anna:r,user:brt:r")
                        .err())
                .contains("there is no user brt")
                .doesNotContain("anna");
    }

    @Test
    void anAclThatCannotWorkGetsAWarning() {
        CommandLines commands = new CommandLines(server.clientAddress().toString());
        String token = "--token-file=" + directory.resolve("operator.token");
        String good = "digest:super:D/InIHSb7yEEbrWz8b9l71RjZJU=:r,x509:CN=a,O=b:r";

        assertThat(commands.run(token, "create", "--acl", good, "/doubt").err()).doesNotContain("warning");
        assertThat(commands.run(token, "setacl", "/doubt", "x509:CN=a, O=b:r,x509:carl:r")
                        .err())
                .contains("written as CN=a,O=b", "carl is not");
        commands.run(token, "settings", "enforceAcls=0");
        assertThat(commands.run(token, "setacl", "/doubt", good).err()).contains("does not enforce ACLs");
        commands.run(token, "settings", "enforceAcls=1");
    }
}
