package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tls.SecretSource;
import io.fluxkeeper.server.tool.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Rotates an ensemble's secret, and restores its backup, as {@code docs/tls.md} describes. */
@Tag("slow")
class SecretLifecycleTest {
    /** A peer disconnects 50 TLS clients a second, and the last five at once. A slow machine only takes longer. */
    private static final Duration PROMISED_DISPERSAL_OF_30 = Duration.ofMillis(500);

    @TempDir
    Path directory;

    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private Path first;
    private EmbeddedEnsemble ensemble;

    @BeforeEach
    void createSecret() throws Exception {
        first = write("first", tool("secret"));
    }

    @AfterEach
    void close() {
        Flux.fromIterable(clients).flatMap(FluxkeeperClient::close).blockLast(SOON);
        if (ensemble != null) {
            ensemble.close().block(SOON);
        }
    }

    @Test
    void aRotationKeepsSessionsAndShutsOutTheRetiredSecret() throws Exception {
        Path ofTwo = write("of-two", Files.readString(first));
        Path ofThird = write("of-third", Files.readString(first));
        AtomicInteger started = new AtomicInteger(); // peers are configured in the order of their ids
        ensemble = EmbeddedEnsemble.start(
                        2,
                        peer -> peer.set(
                                ConfigKey.SECRET, (started.incrementAndGet() < 3 ? ofTwo : ofThird).toString()))
                .block(SOON);
        FluxkeeperServer third =
                ensemble.peer(ensemble.ready().then(ensemble.add()).block(SOON)).orElseThrow();
        FluxkeeperClient operator = connect(client -> client.secretFile(ofTwo), 1, 2);
        operator.admin().users().add("anna", "password").block(SOON);
        Path token = write(
                "token", operator.admin().users().addToken("anna", "before").block(SOON));
        FluxkeeperClient application = connect(client -> client.tokenFile(token), 1, 2);
        application.raw().create("/session", null, CreateMode.EPHEMERAL).block(SOON);
        FluxkeeperClient former = connect(client -> client.secretFile(first).withoutSession(), 1);

        String rotated = tool("secret", "--rotate", first);
        write("of-two", rotated);
        Path second = write("second", tool("secret", "--retire", ofTwo));
        for (int id = 1; id <= 2; id++) {
            int peer = id;
            await().ignoreExceptions().until(() -> canListUsers(second, peer));
            assertThat(canListUsers(first, peer))
                    .as("the old secret still works")
                    .isTrue();
        }
        FluxkeeperClient current = connect(client -> client.secretFile(second), 1, 2);
        write("token", current.admin().users().addToken("anna", "after").block(SOON));
        assertThat(third.status().serving())
                .as("a peer that has only the old secret")
                .isTrue();
        assertThat(former.admin().users().list().count().block(SOON)).isOne();

        write("of-two", Files.readString(second));
        await().untilAsserted(() ->
                assertThatThrownBy(() -> former.admin().users().list().count().block(SOON)));
        await().until(() -> !third.status().serving());
        write("of-third", rotated);
        await().until(() -> third.status().serving());
        write("of-third", Files.readString(second));

        ensemble.restart(new PeerId(1)).flatMap(FluxkeeperServer::ready).block(SOON);
        ensemble.restart(new PeerId(2)).flatMap(FluxkeeperServer::ready).block(SOON);
        assertThat(application
                        .raw()
                        .set("/session", new byte[1], 0, false)
                        .block(SOON)
                        .stat()
                        .version())
                .isOne();
        assertThat(operator.admin().users().list().count().block(SOON)).isOne();
        String retired = Secret.read(first).authorities().getFirst().operatorToken();
        assertThatThrownBy(() -> connect(client -> client.tls(second).authenticate("super", retired), 1))
                .hasMessageContaining("wrong operator token");
    }

    private boolean canListUsers(Path secret, int peer) {
        return connect(client -> client.secretFile(secret).withoutSession(), peer)
                .admin()
                .users()
                .list()
                .hasElements()
                .block(SOON);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBackupIsRestoredWithTheSameOrANewSecret(boolean same) throws Exception {
        ensemble = EmbeddedEnsemble.start(
                        1, peer -> peer.set(ConfigKey.SECRET, first.toString()).set(ConfigKey.ADMIN, "127.0.0.1:0"))
                .block(SOON);
        FluxkeeperClient writer = connect(client -> client.secretFile(first), 1);
        writer.raw().create("/a", "kept".getBytes(UTF_8)).block(SOON);
        writer.admin().users().add("anna", "password").block(SOON);
        String token = writer.admin().users().addToken("anna", "app").block(SOON);
        Path backup = directory.resolve("backup");
        Path data = directory.resolve("restored");
        tool(
                "backup",
                backup,
                "--admin",
                ensemble.peer(new PeerId(1)).orElseThrow().adminAddress().orElseThrow(),
                "--secret",
                first);
        ChildProcess.Result asAnna = Launcher.java("-XX:TieredStopAtLevel=1")
                .environment("FLUXKEEPER_SECRET_FILE", first.toString())
                .main(
                        "io.fluxkeeper.server.Main",
                        "backup",
                        directory.resolve("annas").toString(),
                        "--admin="
                                + ensemble.peer(new PeerId(1))
                                        .orElseThrow()
                                        .adminAddress()
                                        .orElseThrow(),
                        "--auth=user:" + token)
                .run(SOON);
        assertThat(asAnna.code()).isNotZero();
        assertThat(asAnna.output())
                .as("the environment's secret still verifies the peer")
                .doesNotContain("TLS");
        Path secret = same ? first : write("new", tool("secret"));

        tool("restore", backup, "--clients-stopped", "--data", data, "--secret", secret);
        FluxkeeperServer restored = FluxkeeperServer.builder()
                .dataDirectory(data)
                .set(ConfigKey.SECRET, secret.toString())
                .start()
                .block(SOON);
        try {
            restored.ready().block(SOON);
            assertThat(read(restored, client -> client.secretFile(secret))).isEqualTo("kept");
            assertThat(read(restored, client -> client.tls(secret).authenticate("user", "anna:password")))
                    .isEqualTo("kept");
            if (same) {
                assertThat(read(restored, client -> client.token(token))).isEqualTo("kept");
            } else {
                assertThatThrownBy(() -> read(restored, client -> client.token(token)))
                        .hasMessageContaining("get a new token");
                assertThatThrownBy(() -> read(restored, client -> client.secretFile(first)))
                        .hasMessageContaining("not from this secret");
            }
        } finally {
            restored.kill().block(SOON);
        }
    }

    /** The state of an open ensemble during its upgrade. */
    @Test
    void anInsecurePortServesAnonymousClientsButNotAsOperators() {
        ensemble = EmbeddedEnsemble.start(
                        1, peer -> peer.set(ConfigKey.SECRET, first.toString()).set(ConfigKey.INSECURE, "clients"))
                .block(SOON);
        FluxkeeperClient anonymous = connect(client -> client, 1);

        anonymous.raw().create("/a", "open".getBytes(UTF_8)).block(SOON);

        assertThat(connect(client -> client.secretFile(first), 1)
                        .at("/a")
                        .text()
                        .block(SOON))
                .isEqualTo("open");
        assertThatThrownBy(() -> anonymous
                        .admin()
                        .members()
                        .change(Map.of(2, "127.0.0.1:1:2"))
                        .block(SOON))
                .hasMessageContainingAll("this ensemble has a secret", "authenticate with --secret");
    }

    @Test
    void aRunningPeerDoesNotTakeAnUnrelatedSecret() throws Exception {
        SecretSource source = new SecretSource(first, "peer", List.of("localhost"));
        source.load();
        write("first", tool("secret", "--rotate", first));
        source.load();

        write("first", tool("secret"));

        assertThatThrownBy(source::load).hasMessageContainingAll("unrelated secret", "--rotate");
    }

    @Test
    void anOperatorWhoWasConnectedBeforeARotationIssuesTokensForTheNewCa() throws Exception {
        ensemble = EmbeddedEnsemble.start(1, peer -> peer.set(ConfigKey.SECRET, first.toString()))
                .block(SOON);
        FluxkeeperClient operator = connect(client -> client.secretFile(first), 1);
        operator.admin().users().add("anna", null).block(SOON);
        String before = operator.admin().users().addToken("anna", "app").block(SOON);

        write("first", tool("secret", "--rotate", first));

        await().ignoreExceptions()
                .until(() -> !operator.admin()
                        .users()
                        .issueToken("anna", "app", true)
                        .block(SOON)
                        .token()
                        .endsWith(before.substring(before.lastIndexOf(':'))));
    }

    @Test
    void aCommandWithAPasswordDoesNotAlsoActAsTheHolderOfTheEnvironmentsSecret() throws IOException {
        ensemble = EmbeddedEnsemble.start(1, peer -> peer.set(ConfigKey.SECRET, first.toString()))
                .block(SOON);
        connect(client -> client.secretFile(first), 1)
                .admin()
                .users()
                .add("anna", "password")
                .block(SOON);

        ChildProcess.Result result = Launcher.java("-XX:TieredStopAtLevel=1")
                .environment("FLUXKEEPER_SECRET_FILE", first.toString())
                .main(
                        "io.fluxkeeper.client.cli.Main",
                        "-c",
                        ensemble.addresses().getFirst(),
                        "--timeout",
                        "1m",
                        "--auth",
                        "anna:password",
                        "whoami")
                .run(SOON);

        assertThat(result.output()).contains("user:anna").doesNotContain("super:");

        Path contexts =
                write("contexts", "[own]\nconnect = " + ensemble.addresses().getFirst() + "\nsecret = " + first);
        ChildProcess.Result inContext = Launcher.java("-XX:TieredStopAtLevel=1")
                .environment("FLUXKEEPER_CONTEXTS", contexts.toString())
                .main(
                        "io.fluxkeeper.client.cli.Main",
                        "--context=own",
                        "--timeout=1m",
                        "--auth=anna:password",
                        "whoami")
                .run(SOON);

        assertThat(inContext.output()).contains("user:anna").doesNotContain("super:");
    }

    @Test
    void aStoppingPeerSendsItsClientsAwayInSteps() {
        ensemble = EmbeddedEnsemble.start(3, peer -> peer.set(ConfigKey.SECRET, first.toString()))
                .block(SOON);
        ensemble.ready().block(SOON);
        int count = 30;
        AtomicInteger disconnected = new AtomicInteger();
        for (int i = 0; i < count; i++) {
            connect(client -> client.secretFile(first), 1)
                    .sessionStates()
                    .filter(SessionState.Suspended.class::isInstance)
                    .next()
                    .subscribe(_ -> disconnected.incrementAndGet());
        }
        long startNanos = System.nanoTime();

        ensemble.peer(new PeerId(1)).orElseThrow().beginStop().block(SOON);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(PROMISED_DISPERSAL_OF_30);
        await().until(() -> disconnected.get() == count);
    }

    @Test
    void aSecondRotationMustWaitForTheFirst() throws Exception {
        Path rotated = write("rotated", tool("secret", "--rotate", first));

        assertThatThrownBy(() -> tool("secret", "--rotate", rotated)).hasMessageContaining("finish that with --retire");
    }

    private static String read(FluxkeeperServer server, UnaryOperator<FluxkeeperClientBuilder> options) {
        FluxkeeperClient client = options.apply(FluxkeeperClient.builder()
                        .addresses(server.clientAddress().toString())
                        .withoutSession()
                        .requestTimeout(SOON))
                .connect()
                .block(SOON);
        try {
            return client.at("/a").text().block(SOON);
        } finally {
            client.close().block(SOON);
        }
    }

    private FluxkeeperClient connect(UnaryOperator<FluxkeeperClientBuilder> options, Integer... peers) {
        String[] addresses = Stream.of(peers)
                .map(id -> ensemble.addresses().get(id - 1).toString())
                .toArray(String[]::new);
        FluxkeeperClient client = options.apply(FluxkeeperClient.builder()
                        .addresses(addresses)
                        .givenAddressesOnly()
                        .singleSession()
                        .sessionTimeout(Duration.ofMinutes(1))
                        .requestTimeout(SOON))
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    private Path write(String name, String text) throws IOException {
        return Files.move(
                Files.writeString(directory.resolve("temporary"), text),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static String tool(String name, Object... args) throws Tools.FailedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Tools(new PrintStream(out, true, UTF_8))
                .run(name, Stream.of(args).map(Object::toString).toArray(String[]::new));
        return out.toString(UTF_8);
    }
}
