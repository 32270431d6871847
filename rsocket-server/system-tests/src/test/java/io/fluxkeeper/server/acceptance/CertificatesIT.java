package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.tls.TestCertificates;
import io.fluxkeeper.server.tls.TlsTestClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.StringJoiner;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Key stores, the secure ZooKeeper port, and what a peer does and logs when certificates are wrong. */
@Tag("slow")
class CertificatesIT extends Installation {
    private static final String TLS_1_2 = "TLSv1.2";
    private static final byte[] RUOK = "ruok".getBytes(StandardCharsets.US_ASCII);

    private static TestCertificates certificates;
    private static Path ca;
    private static Path valid;
    private static Path expired;
    private static Path serverOnly;

    @BeforeAll
    static void issue(@TempDir Path folder) throws Exception {
        certificates = new TestCertificates(folder);
        ca = certificates.ca();
        valid = certificates.of("valid");
        expired = certificates.of("late", "-startdate", "-2d", "-validity", "1");
        serverOnly = certificates.of("server", "-ext", "eku=serverAuth");
    }

    @Test
    @ChecksKeys({
        "zookeeper.clientPortAddress",
        "zookeeper.clientPortTls",
        "zookeeper.secureClientPort",
        "zookeeper.secureClientPortAddress",
        "zookeeper.tlsProtocols",
        "zookeeper.cipherSuites",
        "tls.keyPassword",
        "tls.caPassword",
        "tls.peerCertificate",
        "tls.peerCa",
        "tls.peerKeyPassword",
        "tls.peerCaPassword"
    })
    void eachPortHasItsOwnAddressRulesAndStores() throws Exception {
        HostPort plain = local(port());
        HostPort secure = local(port());
        HostPort peers = local(port());
        String suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        certificates.of("member");
        LaunchedPeer peer = peer().set("client", "localhost:" + port())
                .set("peer", peers)
                .set("zookeeper.clientPort", plain.port())
                .set("zookeeper.clientPortAddress", plain.host())
                .set("zookeeper.clientPortTls", "off")
                .set("zookeeper.secureClientPort", secure.port())
                .set("zookeeper.secureClientPortAddress", secure.host())
                .set("zookeeper.tlsProtocols", TLS_1_2)
                .set("zookeeper.cipherSuites", suite + ",TLS_AES_128_GCM_SHA256")
                .set("tls.clients", "required")
                .set("tls.clientCertificates", "required")
                .set("tls.peers", "required")
                .set("tls.certificate", certificates.export("JKS", "one", true, "valid"))
                .set("tls.keyPassword", "file:" + Files.writeString(directory.resolve("password"), "one\r\n"))
                .set("tls.ca", certificates.export("PKCS12", "two", false, "ca"))
                .set("tls.caPassword", "two")
                .set("tls.peerCertificate", certificates.export("PKCS12", "three", true, "member"))
                .set("tls.peerKeyPassword", "three")
                .set("tls.peerCa", certificates.export("PKCS12", "four", false, "member"))
                .set("tls.peerCaPassword", "four")
                .launch()
                .awaitListening();

        assertThat(peer.standardOutput()).contains("ZooKeeper at " + plain + ", with TLS at " + secure);
        assertThat(plainAnswer(plain)).isEqualTo("imok");
        assertThat(plainAnswer(secure)).contains("requires TLS");
        assertThat(new TlsTestClient(ca, valid).isAnswered(secure, TLS_1_2, RUOK))
                .isTrue();
        assertThat(handshake(secure, valid).getCipherSuite()).isEqualTo(suite);
        assertRefused(secure, TLS_1_2, null);
        assertRefused(peers, "TLSv1.3", valid);
        awaitLog(peer, "with TLS at " + secure, secure + ": this port requires TLS");
        assertThat(peer.metric("fluxkeeper_certificate_expiry_timestamp_seconds", "peer-certificate"))
                .as("the CA was issued first, so it expires first")
                .isEqualTo((double) ((X509Certificate) certificates.store().getCertificate("ca"))
                        .getNotAfter()
                        .toInstant()
                        .getEpochSecond());
    }

    @Test
    void commandsOpenStoresWithPasswordsFromTheEnvironment() throws Exception {
        LaunchedPeer peer = withTls(valid).launch().awaitListening();
        await().untilAsserted(() -> assertThat(ensemblePage(peer)).contains("LEADING"));

        assertSucceedsWithStores("get", "/", "-c", peer.address());
        assertSucceedsWithStores("backup", directory.resolve("backup"), "--admin", local(peer.adminPort));
    }

    @Test
    void chainMayBeginWithTheCa() throws Exception {
        LaunchedPeer peer = withTls(
                        Files.writeString(directory.resolve("own.pem"), Files.readString(ca) + Files.readString(valid)))
                .launch()
                .awaitListening();

        assertThat(handshake(local(peer.clientPort), valid).getPeerPrincipal()).hasToString("CN=valid");
    }

    @Test
    void expiredReplacementIsNotUsed() throws Exception {
        Path own = Files.copy(valid, directory.resolve("own.pem"));
        LaunchedPeer peer = withTls(own).launch().awaitListening();

        Files.copy(expired, own, StandardCopyOption.REPLACE_EXISTING);

        await().untilAsserted(() -> assertThat(ensemblePage(peer)).contains("LEADING"));
        awaitLog(peer, "keeping the previous ones: the certificate of CN=late has expired");
        assertThat(handshake(local(peer.clientPort), valid).getPeerPrincipal()).hasToString("CN=valid");
    }

    @Test
    void adminPortReachesItsPeerWithACertificateForHostNames() throws Exception {
        LaunchedPeer peer = withTls(certificates.of("named", "-ext", "san=dns:localhost"))
                .launch()
                .awaitListening();

        await().untilAsserted(() -> assertThat(ensemblePage(peer)).contains("LEADING"));
    }

    @Test
    void refusedClientsAreLoggedAtALimitedRate() throws Exception {
        int attempts = 45;
        LaunchedPeer peer = withTls(valid).launch().awaitListening();

        assertRefused(local(peer.clientPort), "TLSv1.3", expired);
        for (int i = 0; i < attempts; i++) {
            assertRefused(local(peer.clientPort), "TLSv1.3", null);
        }

        awaitLog(peer, "the remote certificate has expired", "presented no certificate");
        assertThat(peer.log().lines().filter(line -> line.contains("WARN") || line.contains("ERROR")))
                .hasSizeLessThan(attempts);
        assertThat(peer.log()).doesNotContain("\tat ");
    }

    /** A peer dials those with smaller ids. */
    @Test
    void bothPeersNameTheReasonOfARefusedLink() throws Exception {
        List<LaunchedPeer> peers = List.of(withTls(expired), withTls(valid), withTls(serverOnly));
        StringJoiner ensemble = new StringJoiner(",");
        for (int i = 0; i < peers.size(); i++) {
            ensemble.add((i + 1) + "=" + local(port()) + ":" + peers.get(i).set("id", i + 1).clientPort);
        }
        for (LaunchedPeer peer : peers) {
            peer.set("ensemble", ensemble).set("tls.peers", "required").launch();
        }

        awaitLog(peers.get(0), "on this peer, the certificate of CN=late has expired");
        awaitLog(
                peers.get(1),
                "peer 1: no link: TLS handshake failed: the remote certificate has expired",
                "TLS client authentication");
        awaitLog(
                peers.get(2),
                "peer 2: no link: TLS handshake failed: the remote end rejected this peer's certificate",
                "on this peer, the certificate of CN=server lacks clientAuth");
    }

    private LaunchedPeer withTls(Path certificate) throws IOException {
        return peer().set("tls.certificate", certificate)
                .set("tls.ca", ca)
                .set("tls.clients", "required")
                .set("tls.clientCertificates", "required")
                .set("access.super", "x509:CN=valid");
    }

    private static void assertSucceedsWithStores(Object... arguments) throws Exception {
        ChildProcess.Result result = Launcher.command(home.resolve("bin/fluxkeeper"))
                .arguments(arguments)
                .arguments("--cert", certificates.export("JKS", "one", true, "valid"))
                .arguments("--ca", certificates.export("PKCS12", "two", false, "ca"))
                .environment("FLUXKEEPER_KEY_PASSWORD", "one")
                .environment("FLUXKEEPER_CA_PASSWORD", "two")
                .run(SOON);
        assertThat(result.code()).as(result.output()).isZero();
    }

    private static void awaitLog(LaunchedPeer peer, String... texts) {
        await().untilAsserted(() -> assertThat(peer.log()).contains(texts));
    }

    private static HostPort local(int port) {
        return new HostPort("127.0.0.1", port);
    }

    private static void assertRefused(HostPort port, String version, Path own) {
        assertThatThrownBy(() -> new TlsTestClient(ca, own).isAnswered(port, version, RUOK))
                .hasMessageContaining("Received fatal alert");
    }

    private static SSLSession handshake(HostPort port, Path own) throws IOException {
        try (SSLSocket socket = (SSLSocket)
                new TlsTestClient(ca, own).context().getSocketFactory().createSocket(port.host(), port.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.startHandshake();
            return socket.getSession();
        }
    }

    private static String plainAnswer(HostPort port) throws IOException {
        try (Socket socket = new Socket(port.host(), port.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(RUOK);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private static String ensemblePage(LaunchedPeer peer) throws IOException {
        try (Socket socket =
                new TlsTestClient(ca, valid).context().getSocketFactory().createSocket("127.0.0.1", peer.adminPort)) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream()
                    .write("GET /ensemble HTTP/1.1\r\nHost: peer\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
