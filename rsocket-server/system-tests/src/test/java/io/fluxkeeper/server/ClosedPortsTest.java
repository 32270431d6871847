package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.tls.Certificates;
import io.fluxkeeper.server.tls.HostnameMatcher;
import io.fluxkeeper.server.tls.SecretSource;
import io.fluxkeeper.server.tls.TlsTestClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.ssl.SslContext;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.WebsocketClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.netty.http.client.HttpClient;

/** Goes through every port of a peer that has a secret and listens on 0.0.0.0. All callers come from 127.0.0.1. */
class ClosedPortsTest {
    private static final String DATA = "confidential";

    @TempDir
    static Path directory;

    private static final List<FluxkeeperServer> SERVERS = new ArrayList<>();
    private static List<Integer> ports;
    private static FluxkeeperServer peer;
    private static Path secret;
    private static Path otherSecret;
    private static SocketFactory anonymousTls;

    /** Peers 1 and 2 serve. Peer 3 is absent, so that a stranger can try its id. */
    @BeforeAll
    static void start() throws IOException {
        ports = TestPorts.take(6);
        secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret());
        otherSecret = Files.writeString(directory.resolve("other"), Certificates.newSecret());
        anonymousTls = new TlsTestClient(secret, null).context().getSocketFactory();
        peer = everywhere(member(1))
                .set(ConfigKey.SECRET, secret.toString())
                .set(ConfigKey.ZOOKEEPER_SECURE_PORT, "0")
                .set(ConfigKey.NAMES, "zk.example, *.peers.example, 192.0.2.7")
                .set(ConfigKey.ZOOKEEPER_ADVERTISED, "advertised.example:2181")
                .start()
                .block(SOON);
        SERVERS.add(peer);
        SERVERS.add(member(2).set(ConfigKey.SECRET, secret.toString()).start().block(SOON));
        FluxkeeperServer third =
                member(3).set(ConfigKey.SECRET, secret.toString()).start().block(SOON);
        SERVERS.add(third);
        peer.ready().then(third.ready()).then(third.stop()).block(SOON);
        FluxkeeperClient operator = connect(client -> client.tls(secret).authenticate("super", tokenOf(secret)));
        operator.raw().create("/a", DATA.getBytes(US_ASCII)).block(SOON);
        operator.admin().users().add("anna", "password").block(SOON);
        operator.close().block(SOON);
    }

    @AfterAll
    static void stop() {
        SERVERS.forEach(server -> server.kill().block(SOON));
        TestPorts.giveBack(ports);
    }

    private static FluxkeeperServer.Builder member(int id) {
        String ensemble = "1=127.0.0.1:%d:%d,2=127.0.0.1:%d:%d,3=127.0.0.1:%d:%d".formatted(ports.toArray());
        return FluxkeeperServer.builder().set(ConfigKey.ID, String.valueOf(id)).set(ConfigKey.ENSEMBLE, ensemble);
    }

    private static FluxkeeperServer.Builder everywhere(FluxkeeperServer.Builder first) {
        return first.set(ConfigKey.PEER, "0.0.0.0:" + ports.get(0))
                .client("0.0.0.0", ports.get(1))
                .set(ConfigKey.WEBSOCKET_PORT, "0")
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.ADMIN, "0.0.0.0:0");
    }

    private static String tokenOf(Path file) {
        return Secret.read(file).authorities().getFirst().operatorToken();
    }

    private static String local(HostPort address) {
        return "127.0.0.1:" + address.port();
    }

    @Test
    void withoutASecretThePeerDoesNotStart() {
        assertThatThrownBy(() -> everywhere(member(1)).start().block(SOON))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(
                        "`fluxkeeper secret > secret`", "--secret secret", "--insecure clients,zookeeper,admin,peers");
    }

    @Test
    void nativePort() {
        assertThat(read(client -> client.tls(secret).authenticate("user", "anna:password")))
                .isEqualTo(DATA);

        assertThatThrownBy(() -> read(client -> client)).hasMessageContaining("requires TLS");
        assertThatThrownBy(() -> read(client -> client.authenticate("user", "anna:password")))
                .hasMessageContaining("requires TLS");
        assertThatThrownBy(() -> read(client -> client.tls(secret))).hasMessageContaining("must authenticate");
        assertThatThrownBy(() -> read(client -> client.tls(secret).authenticate("digest", "any:thing")))
                .hasMessageContaining("must authenticate");
        assertThatThrownBy(() -> read(client -> client.tls(secret).authenticate("super", tokenOf(otherSecret))))
                .hasMessageContaining("wrong operator token");
        assertThat(FluxkeeperClient.builder()
                        .addresses(local(peer.clientAddress()))
                        .tls(secret)
                        .statusOfAllPeers(SOON)
                        .collectList()
                        .block(SOON))
                .singleElement()
                .satisfies(answer -> assertThat(answer.status()).isNull());
        assertThat(peer.dataDirectory().resolve("operator.token")).doesNotExist();
    }

    private static FluxkeeperClient connect(UnaryOperator<FluxkeeperClientBuilder> options) {
        return options.apply(FluxkeeperClient.builder()
                        .addresses(local(peer.clientAddress()))
                        .givenAddressesOnly()
                        .requestTimeout(SOON))
                .connect()
                .block(SOON);
    }

    private static String read(UnaryOperator<FluxkeeperClientBuilder> options) {
        FluxkeeperClient client = connect(plain -> options.apply(plain.withoutSession()));
        try {
            return client.at("/a").text().block(SOON);
        } finally {
            client.close().block(SOON);
        }
    }

    @Test
    void theCertificateIsValidAtAnyTimeAndForTheFurtherNames() throws Exception {
        try (SSLSocket socket = (SSLSocket) anonymousTls.createSocket("127.0.0.1", ports.get(1))) {
            X509Certificate own = (X509Certificate) socket.getSession().getPeerCertificates()[0];

            assertThat(own.getNotBefore()).isBefore("1971-01-01");
            assertThat(own.getNotAfter()).isAfter("9999-01-01");
            assertThat(List.of("localhost", "::1", "zk.example", "a.peers.example", "192.0.2.7", "advertised.example"))
                    .allMatch(host -> HostnameMatcher.matches(own, host));
            assertThat(HostnameMatcher.matches(own, "other.example")).isFalse();
        }
    }

    @Test
    void webSocketPort() throws IOException {
        HttpClient plain = HttpClient.newConnection()
                .host("127.0.0.1")
                .port(peer.webSocketAddress().orElseThrow().port());
        SslContext tls = new TlsFiles(null, null, secret).forClient();

        assertThatThrownBy(() -> webSocket(plain).onClose().block(SOON)).hasMessageContaining("requires TLS");
        RSocket anonymous = webSocket(plain.secure(spec -> spec.sslContext(tls)));
        assertThatThrownBy(() -> anonymous
                        .requestResponse(DefaultPayload.create("{\"path\":\"/a\"}", "\tznode.get"))
                        .block(SOON))
                .hasMessageContaining("must authenticate");
        anonymous.dispose();
    }

    private static RSocket webSocket(HttpClient client) {
        return RSocketConnector.create()
                .dataMimeType("application/json")
                .metadataMimeType("message/x.rsocket.routing.v0")
                .connect(WebsocketClientTransport.create(client, "/"))
                .block(SOON);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void zooKeeperPorts(boolean securePort) throws Exception {
        HostPort port = (securePort ? peer.zooKeeperSecureAddress() : peer.zooKeeperAddress()).orElseThrow();
        byte[] connect = ByteBuffer.allocate(48).putInt(0, 44).putInt(28, 16).array();

        assertThat(readByZooKeeper(port, "user", "anna:password")).isEqualTo(DATA);
        assertThat(exchange(anonymousTls, port, "ruok")).isEqualTo("imok");

        assertThat(exchange(SocketFactory.getDefault(), port, new String(connect, US_ASCII)))
                .isEmpty();
        assertThat(exchange(SocketFactory.getDefault(), port, "mntr")).contains("requires TLS");
        for (String word : List.of("srvr", "stat", "mntr", "conf", "cons", "envi", "wchs", "dirs", "dump", "srst")) {
            assertThat(exchange(anonymousTls, port, word))
                    .startsWith(word + " is not executed because this port requires authentication");
        }
        assertThatThrownBy(() -> readByZooKeeper(port, "ip", ""))
                .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
        assertThatThrownBy(() -> readByZooKeeper(port, "digest", "anna:password"))
                .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
        assertThatThrownBy(() -> readByZooKeeper(port, "super", tokenOf(otherSecret)))
                .isInstanceOf(KeeperException.AuthFailedException.class);
    }

    private static String readByZooKeeper(HostPort port, String scheme, String credential) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.trustStore.location", secret.toString());
        config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
        try (ZooKeeper client = new ZooKeeper(local(port), (int) SOON.toMillis(), event -> {}, config)) {
            client.addAuthInfo(scheme, credential.getBytes(US_ASCII));
            return new String(client.getData("/a", false, null), US_ASCII);
        }
    }

    private static String exchange(SocketFactory sockets, HostPort port, String request) throws IOException {
        try (Socket socket = sockets.createSocket("127.0.0.1", port.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @Test
    void adminPort() throws IOException {
        for (String open : List.of("/livez", "/readyz", "/metrics")) {
            assertThat(get(SocketFactory.getDefault(), open, "")).startsWith("HTTP/1.1 200");
        }
        assertThat(get(anonymousTls, "/console", "")).startsWith("HTTP/1.1 200");
        assertThat(get(SocketFactory.getDefault(), "/console", "")).startsWith("HTTP/1.1 403");
        for (String page : List.of("/znode?path=/a", "/status", "/ensemble", "/users", "/backup", "/commands/mntr")) {
            assertThat(get(anonymousTls, page, tokenOf(secret))).as(page).startsWith("HTTP/1.1 200");
            assertThat(get(SocketFactory.getDefault(), page, tokenOf(secret)))
                    .as(page)
                    .startsWith("HTTP/1.1 403");
            assertThat(get(anonymousTls, page, "")).as(page).startsWith("HTTP/1.1 401");
            assertThat(get(anonymousTls, page, tokenOf(otherSecret))).as(page).startsWith("HTTP/1.1 401");
        }
    }

    /** For such a change, the peer connects to its own client port. */
    @Test
    void theConsoleCanAddAUser() throws IOException {
        assertThat(http(anonymousTls, "POST /users/bert", tokenOf(secret), "password"))
                .startsWith("HTTP/1.1 200");
    }

    private static String get(SocketFactory sockets, String page, String token) throws IOException {
        return http(sockets, "GET " + page, token, "");
    }

    private static String http(SocketFactory sockets, String request, String token, String body) throws IOException {
        String authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
        return exchange(
                sockets,
                peer.adminAddress().orElseThrow(),
                request
                        + " HTTP/1.1\r\nHost: peer\r\nConnection: close\r\nContent-Length: "
                        + body.length() + "\r\n" + authorization + "\r\n" + body);
    }

    /** The last stranger trusts the ensemble's CA, which is public, and so does not hang up by itself. */
    @ParameterizedTest
    @ValueSource(strings = {"nothing", "another secret", "a certificate of another secret"})
    void peerPort(String credential) throws Exception {
        MeterRegistry meters = new SimpleMeterRegistry();
        FluxkeeperServer.Builder builder = member(3).meterRegistry(meters);
        switch (credential) {
            case "nothing" -> {}
            case "another secret" -> builder.set(ConfigKey.SECRET, otherSecret.toString());
            default ->
                builder.set(
                                ConfigKey.TLS_CERTIFICATE,
                                certificateOf(otherSecret).toString())
                        .set(ConfigKey.TLS_CA, secret.toString());
        }
        FluxkeeperServer stranger = builder.start().block(SOON);
        try {
            await().until(() -> meters.get("fluxkeeper.peer.dials")
                            .tag("remote", "1")
                            .counter()
                            .count()
                    > 2);

            assertThat(meters.get("fluxkeeper.peer.bytes")
                            .tag("direction", "in")
                            .counters())
                    .allMatch(bytes -> bytes.count() == 0);
            assertThat(stranger.status().serving()).isFalse();
        } finally {
            stranger.kill().block(SOON);
        }
    }

    private static Path certificateOf(Path issuer) throws IOException {
        TlsMaterial own = new SecretSource(issuer, "peer 3", List.of("127.0.0.1")).load();
        return Files.writeString(
                directory.resolve("stranger.pem"),
                Certificates.pem(List.of(new Secret.Authority(own.chain().getFirst(), own.key()))));
    }
}
