package io.fluxkeeper.server.peer;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.peer.TestPeer.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.tls.PeerTls;
import io.fluxkeeper.server.tls.TestCertificates;
import io.netty.handler.ssl.SslContext;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpClient;

/** Tests links between peers with TLS, and during the migration to TLS. */
@Tag("slow")
class PeerTlsTest {
    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static TlsFiles ofPeers;
    private static LoopResources loops;

    private final Map<Integer, InetSocketAddress> addresses = TestPeer.addresses();

    @BeforeAll
    static void open() throws Exception {
        certificates = new TestCertificates(directory);
        Path own = certificates.of("peer");
        ofPeers = new TlsFiles(own, own, certificates.ca());
        loops = LoopResources.create("test-tls", 1, true);
    }

    @AfterAll
    static void close() {
        loops.disposeLater(Duration.ZERO, Duration.ofSeconds(5)).block(SOON);
    }

    private static TestPeer.Options options(String use) {
        TestPeer.Options options = new TestPeer.Options();
        options.peers = 2;
        options.tls = use.equals("off")
                ? PeerTls.OFF
                : PeerTls.of(new ReloadingTlsContexts(ofPeers, List.of()), use.equals("both"));
        return options;
    }

    /** Peer 2 dials peer 1. */
    @ParameterizedTest
    @CsvSource({"required, required", "both, required", "required, both", "both, off", "off, both"})
    void peersConnectDuringMigrationToTls(String one, String two) {
        addresses.put(2, new InetSocketAddress("127.0.0.1", 1)); // peer 1 never dials this port
        try (TestPeer first = new TestPeer(1, loops, options(one)).start(addresses)) {
            addresses.remove(2); // so that peer 2 binds a free port
            try (TestPeer second = new TestPeer(2, loops, options(two)).start(addresses)) {
                await().until(() -> first.mailbox.upLink(2) > 0 && second.mailbox.upLink(1) > 0);
            }
        }
    }

    /** Otherwise some links would fall back to plaintext, and operators could not verify TLS before requiring it. */
    @Test
    void aPeerThatWasDownIsDialledByTls() {
        List<Integer> ports = TestPorts.take(1);
        addresses.put(1, new InetSocketAddress("127.0.0.1", ports.get(0)));
        TestPeer.Options dialling = options("both");
        Duration pause = Duration.ofMillis(400); // usually lets the other peer start before the retry
        dialling.timing = new PeerLinksConfig.Timing(SOON, pause, pause, pause, Duration.ofSeconds(1), SOON, SOON);
        TestPeer first = new TestPeer(1, loops, options("both"));
        first.options.tls.registerPlainMeters(new PeerMeters(first.registry, 1));
        try (TestPeer second = new TestPeer(2, loops, dialling).start(addresses)) {
            await().until(() -> second.dials(1) > 0);
            try (TestPeer started = first.start(addresses)) {
                await().until(() -> started.mailbox.upLink(2) > 0);

                assertThat(started.registry
                                .get("fluxkeeper.plain.opened")
                                .functionCounter()
                                .count())
                        .isZero();
            }
        } finally {
            TestPorts.giveBack(ports);
        }
    }

    @Test
    void peerWhoseIdentityCannotBeVerifiedIsRejected() throws Exception {
        Path elsewhere = certificates.of("elsewhere", "-ext", "san=ip:127.0.0.2");
        SslContext stranger = new TlsFiles(elsewhere, elsewhere, certificates.ca()).forClient();
        Path client = certificates.of("client", "-ext", "eku=clientAuth"); // runs on the absent peer's host
        SslContext ofClient = new TlsFiles(client, client, certificates.ca()).forClient();
        addresses.put(2, new InetSocketAddress("127.0.0.1", 1));
        try (TestPeer first = new TestPeer(1, loops, options("required")).start(addresses)) {
            TcpClient plain = TcpClient.create().remoteAddress(() -> addresses.get(1));
            TcpClient asAnother = plain.secure(spec -> spec.sslContext(stranger));

            assertRefused(
                    plain,
                    "this ensemble requires TLS between peers: give the connecting peer the ensemble's secret, or its certificate");
            assertRefused(
                    plain.secure(spec -> spec.sslContext(ofClient)),
                    "the certificate of CN=client lacks serverAuth in its Extended Key Usage");
            assertRefused(
                    asAnother,
                    "the certificate of CN=elsewhere does not match 127.0.0.1, the host configured for the connecting peer");
        }
    }

    private static void assertRefused(TcpClient caller, String why) {
        RSocket socket = RSocketConnector.create()
                .setupPayload(DefaultPayload.create(
                        new PeerHandshake(2, 1, 7, "zab", 1).toBytes(),
                        PeerVersions.local().toBytes()))
                .connect(TcpClientTransport.create(caller))
                .block(SOON);
        assertThatThrownBy(() -> socket.onClose().block(SOON))
                .isInstanceOf(RejectedSetupException.class)
                .hasMessage(why);
    }
}
