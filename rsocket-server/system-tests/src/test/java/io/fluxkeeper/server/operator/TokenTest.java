package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tls.Certificates;
import io.fluxkeeper.server.tool.Tools;
import io.netty.handler.ssl.JdkSslContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each way in which applications and operators reach a peer that has a secret. */
class TokenTest {
    private final Secret.Authority authority = Certificates.newAuthority();
    private final List<FluxkeeperClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path secret;
    private FluxkeeperServer server;
    private String address;
    private String token;
    private Path tokenFile;

    @BeforeEach
    void start() throws IOException {
        secret = secretOf("secret", authority);
        address = "127.0.0.1:0";
        startPeer("data", secret);
        token = operator("users", "add", "anna", "--with-token", "web").strip();
        tokenFile = Files.writeString(directory.resolve("token"), token + "\n");
    }

    @AfterEach
    void stop() {
        clients.forEach(client -> client.close().block(SOON));
        server.stop().block(SOON);
    }

    private Path secretOf(String name, Secret.Authority... authorities) throws IOException {
        return Files.writeString(directory.resolve(name), Certificates.pem(List.of(authorities)));
    }

    /** Replaces the running peer, at the same address. */
    private void startPeer(String data, Path secretFile) {
        if (server != null) {
            server.stop().block(SOON);
        }
        server = FluxkeeperServer.builder()
                .dataDirectory(directory.resolve(data))
                .set(ConfigKey.CLIENT, address)
                .set(ConfigKey.SECRET, secretFile.toString())
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.SUPER, "user:ops")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        address = server.clientAddress().toString();
    }

    private String run(Object option, String... words) {
        CommandLines.Run run = new CommandLines(address)
                .run(Stream.concat(Stream.of(option.toString()), Stream.of(words))
                        .toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    private String operator(String... words) {
        return run("--secret=" + secret, words);
    }

    private Path ca() throws IOException {
        return Files.writeString(directory.resolve("ca.pem"), operator("ca"));
    }

    private FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().addresses(address);
    }

    private FluxkeeperClient started(FluxkeeperClientBuilder builder) {
        FluxkeeperClient client = builder.start();
        clients.add(client);
        return client;
    }

    private static void assertIsAnna(FluxkeeperClient client) {
        assertThat(client.whoAmI().block(SOON))
                .extracting(who -> who.scheme() + ":" + who.id())
                .containsExactlyInAnyOrder("ip:127.0.0.1", "user:anna");
    }

    private Path backUp(String... options) throws Tools.FailedException, IOException {
        Path file = Files.createTempDirectory(directory, "backup").resolve("file");
        Stream<String> first =
                Stream.of(file.toString(), "--admin=" + server.adminAddress().orElseThrow());
        new Tools(new PrintStream(new ByteArrayOutputStream(), true, UTF_8))
                .run("backup", Stream.concat(first, Stream.of(options)).toArray(String[]::new));
        return file;
    }

    @Test
    void theTokenAloneConnectsAndAlsoServesAsAPassword() throws Exception {
        assertIsAnna(started(builder().token(token)));
        assertThat(run("--token-file=" + tokenFile, "whoami")).contains("user:anna");
        assertThat(run("--token-file=" + tokenFile, "status")).contains(address);
        assertIsAnna(started(builder().tls(ca()).authenticate("user", "anna:" + token)));
    }

    @Test
    void aClientWithoutTheRightCredentialIsToldTheRemedyInsteadOfTimingOut() throws Exception {
        startPeer("other", secretOf("other.secret", Certificates.newAuthority()));

        assertThatThrownBy(() -> builder()
                        .requestTimeout(Duration.ZERO)
                        .token(token)
                        .connect()
                        .block(SOON))
                .hasMessageContaining("users token")
                .hasMessageNotContaining(token);
        assertCallFails(builder().token(token), "users token");
        assertCallFails(builder().secretFile(secret), "not from this secret");
        assertCallFails(builder(), "--token-file");
        assertThatThrownBy(() -> backUp("--secret=" + secret)).hasMessageContaining("not from this secret");
    }

    private void assertCallFails(FluxkeeperClientBuilder builder, String remedy) {
        FluxkeeperClient client = started(builder.requestTimeout(Duration.ZERO));
        assertThatThrownBy(() -> client.raw().get("/").block(SOON))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(remedy);
    }

    @Test
    void aClientRefusesAnotherEnsembleButFollowsARestoreWithTheSameSecret() throws Exception {
        FluxkeeperClient client = started(builder().token(token));
        client.raw().create("/kept", null).block(SOON);
        Path backup = backUp("--secret=" + secret);
        for (String data : List.of("copy", "restored")) {
            String to = directory.resolve(data).toString();
            assertThat(Main.execute("restore", backup.toString(), "--clients-stopped", "--data", to))
                    .isZero();
        }

        startPeer("copy", secretOf("other.secret", Certificates.newAuthority()));
        await().atMost(SOON)
                .until(() -> client.connectionRefusal().orElse("").contains("not from this token's ensemble"));

        startPeer("restored", secret);
        await().atMost(SOON).until(() -> client.connectionRefusal().isEmpty());
        assertThat(client.raw().exists("/kept").block(SOON)).isNotNull();
    }

    @Test
    void aClientWithATokenFileKeepsItsSessionThroughTheRotationOfTheSecret() throws Exception {
        FluxkeeperClient client = started(builder()
                .tokenFile(tokenFile)
                .sessionTimeout(Duration.ofMinutes(1))
                .singleSession());
        client.raw().create("/mine", null, CreateMode.EPHEMERAL).block(SOON);
        Secret.Authority next = Certificates.newAuthority();
        Path rotated = secretOf("rotated", next, authority);
        assertThat(backUp("--secret=" + rotated)).isNotEmptyFile();

        startPeer("data", rotated);
        assertIsAnna(client);
        assertThat(run("--token-file=" + tokenFile, "ca")).isEqualTo(run("--secret=" + rotated, "ca"));
        Files.writeString(tokenFile, operator("users", "token", "anna", "web-2"));

        startPeer("data", secretOf("retired", next));
        assertThat(client.raw().exists("/mine").block(SOON)).isNotNull();
    }

    @Test
    void aBackupTakesAnOperatorsTokenAlsoWithItsNameInFront() throws Exception {
        operator("users", "add", "--no-password", "ops");
        String printed = operator("users", "token", "ops", "admin");

        for (String content : List.of(printed, "ops:" + printed)) {
            Path file = Files.writeString(directory.resolve("ops.token"), content);
            assertThat(backUp("--token-file=" + file)).isNotEmptyFile();
        }
        assertThat(backUp("--secret=" + secret, "--ca=" + ca())).isNotEmptyFile();
        assertThatThrownBy(() -> backUp("--token-file=" + tokenFile)).hasMessageContaining("not an operator");
    }

    @Test
    void theConsoleIssuesAWholeTokenToAClientThatTrustsTheCa() throws Exception {
        JdkSslContext tls = (JdkSslContext) new TlsFiles(null, null, ca()).forClient();
        URI page = URI.create("https://" + server.adminAddress().orElseThrow() + "/users/anna?program=console");
        HttpRequest request = HttpRequest.newBuilder(page)
                .header("Authorization", "Bearer " + authority.operatorToken())
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls.context()).build()) {
            String body =
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body();

            assertIsAnna(started(builder()
                    .token(new ObjectMapper().readTree(body).path("token").asText())));
        }
    }

    @Test
    void zooKeepersClientConnectsWithTheCaAndTheToken() throws Exception {
        Path ca = Files.writeString(directory.resolve("ca.pem"), run("--token-file=" + tokenFile, "ca"));
        assertThat(ca).content().doesNotContain("PRIVATE");
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.trustStore.location", ca.toString());

        try (ZooKeeper client =
                new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 30_000, event -> {}, config)) {
            client.addAuthInfo("user", token.getBytes(UTF_8));

            assertThat(client.getChildren("/", false)).contains("zookeeper");
            assertThat(client.whoAmI())
                    .extracting(who -> who.getAuthScheme() + ":" + who.getUser())
                    .contains("user:anna");
        }
    }
}
