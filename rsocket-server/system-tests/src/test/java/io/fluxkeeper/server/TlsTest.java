package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.tls.TestCertificates;
import io.fluxkeeper.server.tls.TlsTestClient;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.WebsocketClientTransport;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which certificates each port of a peer accepts under TLS. */
@Tag("slow")
class TlsTest {
    private static final String TLS_1_3 = "TLSv1.3";

    private static final SimpleMeterRegistry OF_LENIENT = new SimpleMeterRegistry();

    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static Path ca;
    private static Path ann;
    private static Path ofPeer;
    private static Path expired;
    private static Path otherCa;
    /** A certificate from the untrusted CA. */
    private static Path stranger;

    private static List<Integer> forPeers;
    /** Requires TLS and client certificates. */
    private static SinglePeerEnsemble strict;
    /** TLS and client certificates are optional. */
    private static SinglePeerEnsemble lenient;

    @BeforeAll
    static void start() throws Exception {
        certificates = new TestCertificates(directory);
        ca = certificates.ca();
        ann = certificates.of("ann");
        ofPeer = certificates.of("peer");
        expired = certificates.of("late", "-startdate", "-2d", "-validity", "1");
        TestCertificates others = new TestCertificates(Files.createDirectory(directory.resolve("other")));
        stranger = others.of("stranger");
        otherCa = others.ca();
        forPeers = TestPorts.take(2);
        strict = peer("required", "required", forPeers.get(0), new SimpleMeterRegistry());
        lenient = peer("both", "optional", forPeers.get(1), OF_LENIENT);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        strict.close();
        lenient.close();
        TestPorts.giveBack(forPeers);
    }

    private static SinglePeerEnsemble peer(String use, String theirs, int peerPort, MeterRegistry meters) {
        return new SinglePeerEnsemble(
                directory.resolve(use),
                server -> server.meterRegistry(meters)
                        .set(ConfigKey.TLS_CERTIFICATE, ofPeer.toString())
                        .set(ConfigKey.TLS_CA, ca.toString())
                        .set(ConfigKey.TLS_CLIENTS, use)
                        .set(ConfigKey.TLS_PEERS, use)
                        .set(ConfigKey.PEER, "127.0.0.1:" + peerPort)
                        .set(ConfigKey.WEBSOCKET_PORT, "0")
                        .set(ConfigKey.ZOOKEEPER_WORDS, "ruok, srvr")
                        .set(ConfigKey.TLS_CLIENT_CERTIFICATES, theirs)
                        .set(ConfigKey.ADMIN, "127.0.0.1:0")
                        .set(ConfigKey.SUPER, "x509:CN=ann"));
    }

    /** The certificate names {@code localhost} and also 127.0.0.1, which must not make up for a wrong name. */
    @ParameterizedTest
    @CsvSource({"localhost, true", "other.invalid, false"})
    void aPeerBehindASharedNameMustHaveThatName(String name, boolean accepted) {
        Address peer =
                new Address(name, Port.CLIENTS.address().port(), List.of(InetAddress.getLoopbackAddress()), true);

        PeerStatus answer = FluxkeeperClient.builder()
                .peer(peer)
                .tls(ca)
                .certificate(ann, ann)
                .statusOfAllPeers(Duration.ofSeconds(30))
                .blockLast();

        if (accepted) {
            assertThat(answer.failure()).isNull();
        } else {
            assertThat(answer.failure()).hasMessageContaining("does not match the host name");
        }
    }

    /** The ports of the strict peer. */
    enum Port {
        CLIENTS,
        WEBSOCKET,
        ZOOKEEPER,
        ADMIN,
        PEERS;

        HostPort address() {
            FluxkeeperServer server = strict.server();
            return switch (this) {
                case CLIENTS -> server.clientAddress();
                case WEBSOCKET -> server.webSocketAddress().orElseThrow();
                case ZOOKEEPER -> server.zooKeeperAddress().orElseThrow();
                case ADMIN -> server.adminAddress().orElseThrow();
                case PEERS -> new HostPort("127.0.0.1", forPeers.get(0));
            };
        }

        /** Returns a request that gets some response on this port, even if only a protocol error. */
        byte[] request() {
            return switch (this) {
                case CLIENTS, PEERS -> new byte[] {0, 0, 6, 0, 0, 0, 1, 0x24, 0}; // CANCEL instead of SETUP
                case WEBSOCKET, ADMIN -> "GET /status HTTP/1.1\r\nHost: peer\r\n\r\n".getBytes(US_ASCII);
                case ZOOKEEPER -> "srvr".getBytes(US_ASCII);
            };
        }

        boolean answers(Path own, String version) throws IOException {
            return new TlsTestClient(ca, own).isAnswered(address(), version, request());
        }

        /** Asserts that the peer rejects the connection with a TLS alert before it sends any application data. */
        void assertRefuses(Path own, String version, String alerts) {
            assertThatThrownBy(() -> answers(own, version))
                    .isInstanceOf(SSLException.class)
                    .hasMessageFindingMatch("Received fatal alert: (" + alerts + ")");
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyPortRefusesAnExpiredCertificateAndOneOfAnotherAuthority(Port port) throws IOException {
        assertThat(port.answers(ann, TLS_1_3)).isTrue();
        port.assertRefuses(expired, TLS_1_3, "certificate_expired|certificate_unknown");
        port.assertRefuses(stranger, TLS_1_3, "bad_certificate|certificate_unknown|unknown_ca");
    }

    /** Health probes have no client certificate. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ADMIN")
    void allButTheAdminPortRefuseACallerWithoutACertificate(Port port) {
        port.assertRefuses(null, TLS_1_3, "bad_certificate|certificate_required");
    }

    @ParameterizedTest
    @EnumSource
    void tls12IsAcceptedOnlyOnTheZooKeeperPort(Port port) throws IOException {
        if (port == Port.ZOOKEEPER) {
            assertThat(port.answers(ann, "TLSv1.2")).isTrue();
            port.assertRefuses(expired, "TLSv1.2", "certificate_expired|certificate_unknown");
        } else {
            port.assertRefuses(ann, "TLSv1.2", "protocol_version");
        }
    }

    @Test
    void plaintextWebSocketIsToldThatTlsIsRequired() {
        HostPort port = Port.WEBSOCKET.address();
        RSocket socket = RSocketConnector.connectWith(WebsocketClientTransport.create(port.host(), port.port()))
                .block(SOON);

        assertThatThrownBy(() -> socket.onClose().block(SOON)).hasMessageContaining("this port requires TLS");
    }

    @Test
    void plaintextOnTheZooKeeperPortOnlyLearnsThatTlsIsRequired() throws IOException {
        byte[] connect = ByteBuffer.allocate(48).putInt(0, 44).putInt(28, 16).array();

        assertThat(plainAnswer(strict, "srvr".getBytes(US_ASCII)))
                .isEqualTo("srvr is not executed because this port requires TLS.\n");
        assertThat(plainAnswer(strict, connect)).isEmpty();
    }

    /** The peer pauses reading until the session is open, and again whenever 1,000 requests are pending. */
    @Test
    void pipelinedZooKeeperRequestsAreAllAnswered() throws IOException {
        int requests = 3_000;
        ByteBuffer frames = ByteBuffer.allocate(48 + 18 * requests);
        frames.putInt(0, 44).putInt(16, 60_000).putInt(28, 16).position(48); // the connect request
        for (int xid = 1; xid <= requests; xid++) {
            frames.putInt(14)
                    .putInt(xid)
                    .putInt(ZooDefs.OpCode.exists)
                    .putInt(1)
                    .put(new byte[] {'/', 0});
        }
        HostPort port = Port.ZOOKEEPER.address();
        try (Socket socket =
                new TlsTestClient(ca, ann).context().getSocketFactory().createSocket(port.host(), port.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(frames.array());

            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(in.readInt());
            for (int xid = 1; xid <= requests; xid++) {
                assertThat(ByteBuffer.wrap(in.readNBytes(in.readInt())).getInt())
                        .isEqualTo(xid);
            }
        }
    }

    @Test
    void onlyAllowlistedFourLetterWordsAreAnswered() throws IOException {
        assertThat(plainAnswer(lenient, "ruok".getBytes(US_ASCII))).isEqualTo("imok");
        assertThat(plainAnswer(lenient, "cons".getBytes(US_ASCII)))
                .isEqualTo("cons is not executed because it is not one of [ruok, srvr].\n");
    }

    private static String plainAnswer(SinglePeerEnsemble peer, byte[] request) throws IOException {
        HostPort port = peer.server().zooKeeperAddress().orElseThrow();
        try (Socket socket = new Socket(port.host(), port.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"clients", "peers"})
    void plaintextConnectionsAreCounted(String from) throws IOException {
        HostPort port = from.equals("peers")
                ? new HostPort("127.0.0.1", forPeers.get(1))
                : lenient.server().clientAddress();
        Gauge open =
                OF_LENIENT.get("fluxkeeper.plain.connections").tag("from", from).gauge();
        FunctionCounter opened =
                OF_LENIENT.get("fluxkeeper.plain.opened").tag("from", from).functionCounter();
        await().until(() -> open.value() == 0);
        double before = opened.count();

        assertThat(new TlsTestClient(ca, ann).isAnswered(port, TLS_1_3, Port.CLIENTS.request()))
                .isTrue();
        try (Socket plain = new Socket(port.host(), port.port())) {
            plain.getOutputStream().write(0);
            await().until(() -> open.value() == 1);
        }

        await().until(() -> open.value() == 0);
        assertThat(opened.count()).isEqualTo(before + 1);
    }

    private static List<Identity> who(SinglePeerEnsemble peer, UnaryOperator<FluxkeeperClientBuilder> options) {
        FluxkeeperClient client =
                peer.client(plain -> options.apply(plain.withoutSession().requestTimeout(SOON)));
        List<Identity> known = client.whoAmI().block(SOON);
        client.close().block(SOON);
        return known;
    }

    @Test
    void clientCertificateProvidesAnX509Identity() {
        Identity certified = new Identity("x509", "CN=ann");

        assertThat(who(strict, client -> client.tls(ca).certificate(ann, ann))).contains(certified);
        assertThat(who(lenient, client -> client.tls(ca).certificate(ann, ann))).contains(certified);
        assertThat(who(lenient, client -> client.tls(ca)))
                .extracting(Identity::scheme)
                .containsExactly("ip");
        assertThat(who(lenient, client -> client)).extracting(Identity::scheme).containsExactly("ip");
    }

    @Test
    void missingOrInvalidCertificateIsRejectedWithAReason() {
        assertThatThrownBy(() -> who(strict, client -> client)).hasMessageContaining("this port requires TLS");
        assertThatThrownBy(() -> who(strict, client -> client.tls(ca)))
                .hasMessageContaining("the peer requires a trusted client certificate");
        assertThatThrownBy(() -> who(strict, client -> client.tls(ca).certificate(expired, expired)))
                .hasMessageContaining("the peer requires a trusted client certificate");
        assertThatThrownBy(() -> who(strict, client -> client.tls(ca).certificate(stranger, stranger)))
                .hasMessageContaining("the peer requires a trusted client certificate");
        assertThatThrownBy(() -> who(lenient, client -> client.tls(otherCa)))
                .hasMessageContaining("the peer's certificate is not trusted, has expired");
        assertThatThrownBy(() -> who(lenient, client -> client.tls(ca).tlsServerName("elsewhere.example")))
                .hasMessageContaining("elsewhere.example");
    }

    /** Replaces all files of the server and the client, including the CA. */
    @Test
    void runningClientUsesRotatedCertificatesOnReconnect() throws Exception {
        TestCertificates others = new TestCertificates(Files.createDirectory(directory.resolve("next")));
        Path renewed = others.of("ann"); // the session is bound to this name
        Path trusted = Files.copy(ca, directory.resolve("trusted.pem"));
        Path own = Files.copy(ann, directory.resolve("own.pem"));
        Path data = directory.resolve("data");
        FluxkeeperServer server = restartable(directory.resolve("peer.pem"), ca, data, "127.0.0.1:0");
        String address = server.clientAddress().toString();
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(address)
                .tls(trusted)
                .certificate(own, own)
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        assertThat(client.whoAmI().block(SOON)).contains(new Identity("x509", "CN=ann"));
        server.stop().block(SOON);

        Files.copy(others.ca(), trusted, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(renewed, own, StandardCopyOption.REPLACE_EXISTING);
        server = restartable(renewed, others.ca(), data, address);
        try {
            assertThat(client.whoAmI().block(SOON)).contains(new Identity("x509", "CN=ann"));
        } finally {
            client.close().block(SOON);
            server.stop().block(SOON);
        }
    }

    private static FluxkeeperServer restartable(Path own, Path authority, Path data, String address) {
        return FluxkeeperServer.builder()
                .set(ConfigKey.TLS_CERTIFICATE, own.toString())
                .set(ConfigKey.TLS_CA, authority.toString())
                .set(ConfigKey.TLS_CLIENTS, "required")
                .set(ConfigKey.DATA, data.toString())
                .set(ConfigKey.CLIENT, address)
                .start()
                .block(SOON);
    }

    @Test
    void adminEndpointsRequireHttpsButProbesDoNot() throws Exception {
        String address = strict.server().adminAddress().orElseThrow().toString();
        HttpClient plain = HttpClient.newHttpClient();
        HttpClient secured = https(ann);

        assertThat(get(plain, "http://" + address + "/readyz")).isEqualTo(200);
        assertThat(get(plain, "http://" + address + "/status")).isEqualTo(403);
        assertThat(get(plain, "http://" + address + "/console"))
                .as("its form would send a token in the clear")
                .isEqualTo(403);
        assertThat(get(secured, "https://" + address + "/console")).isEqualTo(200);
        assertThat(get(secured, "https://" + address + "/status")).isEqualTo(200);
        URI ensemble = URI.create("https://" + address + "/ensemble");
        assertThat(secured.send(HttpRequest.newBuilder(ensemble).build(), HttpResponse.BodyHandlers.ofString())
                        .body())
                .as("asked for by TLS, with a certificate")
                .contains("\"role\":\"LEADING\"");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, Origin: https://other.example, 403",
        "127.0.0.1, Origin: null, 403",
        "127.0.0.1, Origin: https://127.0.0.1:1, 403",
        "127.0.0.1, Sec-Fetch-Site: cross-site, 403",
        "127.0.0.1, Sec-Fetch-Site: same-site, 403",
        "127.0.0.1, Referer: https://127.0.0.1.example/, 403",
        "rebound.example, Origin: https://rebound.example, 403",
        "127.0.0.1, Origin: https://127.0.0.1, 200",
        "peer, User-Agent: curl, 200"
    })
    void aCertificateAuthenticatesNoCrossSiteRequest(String host, String header, int status) throws Exception {
        HostPort address = Port.ADMIN.address();
        try (Socket socket =
                new TlsTestClient(ca, ann).context().getSocketFactory().createSocket(address.host(), address.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            String request = "POST /znode?path=/" + host + header.hashCode() + " HTTP/1.1\r\nHost: " + host + "\r\n"
                    + header + "\r\nContent-Length: 0\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(US_ASCII));

            assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII))
                    .isEqualTo("HTTP/1.1 " + status);
        }
    }

    @Test
    void unlistedCertificateGrantsNoOperatorAccess() throws Exception {
        String address = "https://" + Port.ADMIN.address();

        assertThat(get(https(null), address + "/readyz")).isEqualTo(200);
        assertThat(get(https(null), address + "/status")).isEqualTo(401);
        assertThat(get(https(ofPeer), address + "/status")).isEqualTo(401);
    }

    private static HttpClient https(Path own) throws SSLException {
        return HttpClient.newBuilder()
                .sslContext(new TlsTestClient(ca, own).context())
                .build();
    }

    private static int get(HttpClient client, String uri) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(uri)).timeout(SOON).build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void clientsOfZooKeeperHaveIdentitiesByCertificateToo() throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.trustStore.location", ca.toString());
        config.setProperty("zookeeper.ssl.keyStore.location", ann.toString());
        String address = strict.zooKeeperAddress();
        try (ZooKeeper client = new ZooKeeper(address, 10_000, event -> {}, config)) {
            assertThat(client.whoAmI())
                    .extracting(who -> who.getAuthScheme() + ":" + who.getUser())
                    .contains("x509:CN=ann");
        }
    }
}
