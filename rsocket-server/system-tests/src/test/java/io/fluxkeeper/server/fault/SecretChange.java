package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * Follows {@code docs/upgrade.md} and {@code docs/tls.md} under load: an open ensemble of the last release is upgraded to
 * a secret or to being declared insecure, and the secret is rotated. No session and no write may be lost.
 *
 * <p>Run by {@code .ci/long tls}; {@code -Dupgrade.released} names the released server's jar.
 */
class SecretChange {
    @TempDir
    Path directory;

    private final List<Integer> zooKeeperPorts = TestPorts.take(3);
    private ProcessEnsemble ensemble;
    private MixedLoad load;

    @BeforeEach
    void startTheRelease() throws IOException {
        assertThat(RollingUpgrade.RELEASED).as("the released server's jar").isRegularFile();
        Path configuration = write("peer.yml", "log.format: text");
        ensemble = ProcessEnsemble.prepared(directory, "--config", configuration.toString())
                .started(peer -> {
                    peer.runs(RollingUpgrade.RELEASED_PROGRAM);
                    peer.with("--client", peer.clientAddress.replace("127.0.0.1", "0.0.0.0"));
                    peer.with("--zookeeper-port", String.valueOf(zooKeeperPorts.get(peer.id - 1)));
                });
        load = new MixedLoad(ensemble, zooKeeperPorts);
        load.start();
        ensemble.peers.forEach(peer -> peer.runs(ServerProcess.PROGRAM));
    }

    @AfterEach
    void end() {
        load.close();
        ensemble.close();
        TestPorts.giveBack(zooKeeperPorts);
    }

    @Test
    void anOpenEnsembleIsDeclaredInsecure() throws Exception {
        ServerProcess first = ensemble.peer(1);
        assertThat(first.terminate()).isZero();
        first.start();
        assertThat(first.exitCode()).as("with the old configuration").isEqualTo(2);
        assertThat(first.outputSinceStart()).contains("--insecure clients,zookeeper");

        write("peer.yml", "insecure: all");
        first.start();
        ensemble.awaitServing(first);
        load.restartOneByOne();

        assertThat(first.outputSinceStart()).contains("is declared insecure");
        load.stopAndCheck();
    }

    @Test
    void anOpenEnsembleIsClosedAndItsSecretRotated() throws Exception {
        Path old = write("old", secret());
        Path secret = write("secret", Files.readString(old));
        write("peer.yml", "{secret: " + secret + ", insecure: all}");
        load.restartOneByOne();
        ensemble.peers.forEach(peer -> peer.connectsBy(client -> client.secretFile(secret)));
        asOperator(client -> client.admin().users().add("ann", "password"));
        Path token = write("token", asOperator(client -> client.admin().users().addToken("ann", "first")));
        Path ca = write("ca.pem", Files.readString(secret)); // a trust store's keys are ignored
        load.change(new ReconfigurableClient.TlsFilesOfUser(ca, null, token));
        write("peer.yml", "secret: " + secret);
        load.restartOneByOne();
        assertNobodyServes(client -> client, "requires TLS");

        write("secret", secret("--rotate", old.toString()));
        Path current = write("current", secret("--retire", secret.toString()));
        for (ServerProcess peer : ensemble.peers) {
            peer.connectsBy(client -> client.secretFile(current));
            ensemble.awaitServing(peer);
        }
        load.awaitProgress();
        write("token", asOperator(client -> client.admin().users().addToken("ann", "second")));
        write("ca.pem", Files.readString(secret));
        load.awaitProgress();
        write("secret", Files.readString(current));
        await("each of the three links is replaced")
                .until(() -> ensemble.peers.stream()
                                .flatMap(peer -> peer.outputSinceStart().lines())
                                .filter(line -> line.contains("which a retired secret has authenticated"))
                                .count()
                        >= 3);
        load.awaitProgress();
        load.restartOneByOne(); // forces every client to reconnect
        assertNobodyServes(client -> client.secretFile(old), "not from this secret");

        load.stopAndCheck();
    }

    private <T> T asOperator(Function<FluxkeeperClient, Mono<T>> action) {
        FluxkeeperClient operator = FluxkeeperClient.builder()
                .addresses(ensemble.addresses())
                .secretFile(directory.resolve("secret"))
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        try {
            return action.apply(operator).block(SOON);
        } finally {
            operator.close().block(SOON);
        }
    }

    private void assertNobodyServes(UnaryOperator<FluxkeeperClientBuilder> options, String why) {
        assertThat(options.apply(FluxkeeperClient.builder().addresses(ensemble.addresses()))
                        .statusOfAllPeers(SOON)
                        .collectList()
                        .block(SOON))
                .hasSize(3)
                .allSatisfy(peer -> assertThat(peer.failure()).hasMessageContaining(why));
    }

    private static String secret(String... options) {
        return Launcher.command(ServerProcess.JAVA)
                .jar(ServerProcess.JAR, "secret", List.of(options))
                .run()
                .output();
    }

    private Path write(String name, String text) throws IOException {
        return Files.move(
                Files.writeString(directory.resolve("temporary"), text),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }
}
