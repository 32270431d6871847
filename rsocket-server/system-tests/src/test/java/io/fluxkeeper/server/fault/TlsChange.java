package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.tls.TestCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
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
    private static final int WRITES_BETWEEN = 3;

    @TempDir
    Path directory;

    private final List<Integer> zooKeeperPorts = TestPorts.take(3);
    private final List<ReconfigurableClient> users = new ArrayList<>();
    private TestCertificates first;
    private TestCertificates second;
    private Path trusted;
    private Path ofPeers;
    private Path ofUsers;
    private ProcessEnsemble ensemble;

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
    }

    @AfterEach
    void end() {
        users.forEach(ReconfigurableClient::close);
        ensemble.close();
        TestPorts.giveBack(zooKeeperPorts);
    }

    @Test
    void enablingTlsAndRotatingTheCaDoNotDisruptClients() throws Exception {
        ensemble.awaitServing();
        ReconfigurableClients.Native user = startLoad();

        configure("both", "optional");
        restartOneByOne();
        users.forEach(each -> {
            each.change(new ReconfigurableClient.TlsFilesOfUser(trusted, ofUsers));
            awaitProgress();
        });
        ensemble.peers.forEach(
                peer -> peer.connectsBy(client -> client.tls(trusted).certificate(ofUsers, ofUsers)));
        assertThat(user.who()).contains(new Identity("x509", "CN=ann"));

        Files.writeString(trusted, Files.readString(first.ca()) + Files.readString(second.ca()));
        awaitAllToTake(1);
        replace(ofPeers, second.of("peer"));
        awaitAllToTake(2);
        replace(ofUsers, second.of("ann")); // sessions are bound to this name
        configure("required", "required");
        restartOneByOne(); // forces every client to reconnect
        assertThat(user.who()).contains(new Identity("x509", "CN=ann"));
        replace(trusted, second.ca());
        awaitAllToTake(1);
        restartOneByOne();
        assertThatOldCertificatesAreRefused();

        for (ReconfigurableClient each : users) {
            each.stop();
            each.checkUnharmed();
        }
        ensemble.peers.forEach(this::checkThatItHasEverything);
    }

    private ReconfigurableClients.Native startLoad() {
        FluxkeeperClient setUp = ensemble.connectTo(ensemble.peer(1));
        setUp.raw().create("/load", null).block(SOON);
        setUp.close().block(SOON);
        ReconfigurableClients.Native ofJava = new ReconfigurableClients.Native("java", ensemble.addresses());
        users.add(ofJava);
        users.add(new ReconfigurableClients.OfZooKeeper("zookeeper", zooKeeperPorts));
        users.add(new ReconfigurableClients.CommandLine("shell", ensemble.addresses()));
        users.forEach(ReconfigurableClient::start);
        awaitProgress();
        return ofJava;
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

    private void restartOneByOne() {
        for (ServerProcess peer : ensemble.peers) {
            assertThat(peer.terminate()).isZero();
            awaitProgress();
            peer.start();
            ensemble.awaitServing(peer);
            awaitProgress();
        }
    }

    /** Waits until every client makes progress with its current connection settings. */
    private void awaitProgress() {
        int[] goals =
                users.stream().mapToInt(user -> user.written() + WRITES_BETWEEN).toArray();
        Awaitility.await("all users get on").pollInterval(Duration.ofMillis(20)).until(() -> {
            boolean all = true;
            for (int i = 0; i < goals.length; i++) {
                users.get(i).checkUnharmed();
                all &= users.get(i).hasChanged() && users.get(i).written() >= goals[i];
            }
            return all;
        });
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
        awaitProgress();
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

    /** Queries this peer only. */
    private void checkThatItHasEverything(ServerProcess peer) {
        FluxkeeperClient client = peer.connect();
        client.raw().sync().block(SOON);
        for (ReconfigurableClient user : users) {
            ServerReply.Data found = client.raw().get(user.path).block(SOON);
            assertThat(found.stat().version())
                    .as("%s at peer %d", user.path, peer.id)
                    .isEqualTo(user.written());
            assertThat(new String(found.data(), StandardCharsets.US_ASCII)).isEqualTo(String.valueOf(user.written()));
        }
        client.close().block(SOON);
    }
}
