package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the steps of {@code rsocket-server/docs/tls.md} under load: an ensemble and its clients migrate to TLS, and
 * then to another CA. No client may see an error beyond its own retries, and no write may be lost.
 */
class TlsChange {
    @TempDir
    Path directory;

    private final List<Integer> zooKeeperPorts = TestPorts.take(3);
    private TestCertificates first;
    private TestCertificates second;
    private Path trusted;
    private Path ofPeers;
    private Path ofUsers;
    private ProcessEnsemble ensemble;
    private MixedLoad load;

    @BeforeEach
    void prepare() throws Exception {
        first = new TestCertificates(Files.createDirectory(directory.resolve("first")));
        second = new TestCertificates(Files.createDirectory(directory.resolve("second")));
        trusted = Files.copy(first.ca(), directory.resolve("ca.pem"));
        ofPeers = Files.copy(first.of("peer"), directory.resolve("peer.pem"));
        ofUsers = Files.copy(first.of("ann"), directory.resolve("user.pem"));
        configure("off", "optional");
        ensemble = ProcessEnsemble.prepared(
                        directory, "--config", configuration().toString())
                .started(peer -> peer.with("--zookeeper-port", String.valueOf(zooKeeperPorts.get(peer.id - 1))));
        load = new MixedLoad(ensemble, zooKeeperPorts);
    }

    @AfterEach
    void end() {
        load.close();
        ensemble.close();
        TestPorts.giveBack(zooKeeperPorts);
    }

    @Test
    void enablingTlsAndRotatingTheCaDoNotDisruptClients() throws Exception {
        load.start();

        configure("both", "optional");
        load.restartOneByOne();
        load.change(new ReconfigurableClient.TlsFilesOfUser(trusted, ofUsers, null));
        ensemble.peers.forEach(
                peer -> peer.connectsBy(client -> client.tls(trusted).certificate(ofUsers, ofUsers)));
        assertThat(load.ofJava.who()).contains(new Identity("x509", "CN=ann"));

        Files.writeString(trusted, Files.readString(first.ca()) + Files.readString(second.ca()));
        awaitAllToTake(1);
        replace(ofPeers, second.of("peer"));
        awaitAllToTake(2);
        replace(ofUsers, second.of("ann")); // sessions are bound to this name
        configure("required", "required");
        load.restartOneByOne(); // forces every client to reconnect
        assertThat(load.ofJava.who()).contains(new Identity("x509", "CN=ann"));
        replace(trusted, second.ca());
        awaitAllToTake(1);
        load.restartOneByOne();
        assertThatOldCertificatesAreRefused();

        load.stopAndCheck();
    }

    private Path configuration() {
        return directory.resolve("peer.yml");
    }

    /** Configures all peers, effective from their next start. */
    private void configure(String use, String certificatesOfClients) throws IOException {
        Files.writeString(configuration(), """
                tls:
                  certificate: %s
                  ca: %s
                  clients: %s
                  peers: %s
                  clientCertificates: %s
                """.formatted(ofPeers, trusted, use, use, certificatesOfClients));
    }

    private static void replace(Path file, Path by) throws IOException {
        Files.copy(by, file, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Waits until all peers have reloaded their TLS files. Client and peer ports reload independently.
     *
     * @param times the number of reloads since the peers started
     */
    private void awaitAllToTake(int times) {
        Awaitility.await("all peers take the replaced files")
                .until(() -> ensemble.peers.stream()
                        .allMatch(peer -> peer.outputSinceStart()
                                        .lines()
                                        .filter(line -> line.contains("reloaded the TLS files for new connections:"))
                                        .count()
                                >= 2L * times));
        load.awaitProgress();
    }

    private void assertThatOldCertificatesAreRefused() throws Exception {
        Path before = first.of("late");
        for (ServerProcess peer : ensemble.peers) {
            assertThatThrownBy(() -> FluxkeeperClient.builder()
                            .addresses(peer.clientAddress)
                            .tls(trusted)
                            .certificate(before, before)
                            .withoutSession()
                            .requestTimeout(Duration.ofSeconds(5))
                            .connect()
                            .block(SOON))
                    .hasMessageContaining("the peer requires a trusted client certificate");
        }
    }
}
