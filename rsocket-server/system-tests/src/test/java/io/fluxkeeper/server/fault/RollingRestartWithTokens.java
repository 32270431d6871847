package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.UserAccounts;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/**
 * Restarts each peer of an ensemble with a secret under many clients with tokens and default timeouts, and prints how
 * long they take to return. Run by {@code .ci/long tokens}.
 */
class RollingRestartWithTokens {
    private static final int CLIENTS = Integer.getInteger("tokens.clients", 30);
    private static final int CONNECTING_MAX = 8;

    @Test
    void allClientsKeepTheirSessions(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret());
        // All clients have the same address.
        Path limits = Files.writeString(directory.resolve("limits.yaml"), "limits:\n  connectionsPerAddressMax: 0\n");
        List<FluxkeeperClient> clients = new CopyOnWriteArrayList<>();
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(
                        directory, "--secret", secret.toString(), "--config", limits.toString())
                .started(peer -> {
                    peer.heap("1g"); // two peers must have room for all connections
                    peer.withShippedOptions();
                    peer.withAllCompilers();
                    peer.connectsBy(client -> client.secretFile(secret));
                })) {
            try {
                ensemble.awaitServing();
                String token = issueToken(ensemble.awaitLeader());
                connect(
                        () -> FluxkeeperClient.builder()
                                .addresses(ensemble.addresses())
                                .token(token),
                        clients);
                for (ServerProcess peer : ensemble.peers) {
                    restart(ensemble, peer, clients);
                }
                assertThat(clients.getFirst()
                                .raw()
                                .exists("/clients")
                                .block(SOON)
                                .numChildren())
                        .as("the clients' ephemeral znodes")
                        .isEqualTo(CLIENTS);
            } finally {
                Flux.fromIterable(clients).flatMap(FluxkeeperClient::close).blockLast();
            }
        }
    }

    private static String issueToken(ServerProcess peer) {
        FluxkeeperClient operator = peer.connect();
        try {
            operator.raw().create("/clients", null).block(SOON);
            UserAccounts users = operator.admin().users();
            return users.add("shop", null).then(users.addToken("shop", "web")).block(SOON);
        } finally {
            operator.close().block(SOON);
        }
    }

    /** Each client has a builder of its own, so that the clients share no TLS session, as separate programs would not. */
    private static void connect(Supplier<FluxkeeperClientBuilder> builders, List<FluxkeeperClient> clients) {
        List<FluxkeeperClientBuilder> all =
                Stream.generate(builders).limit(CLIENTS).toList();
        long start = System.nanoTime();
        Flux.fromIterable(all)
                .flatMap(
                        builder -> builder.singleSession()
                                .connect()
                                .doOnNext(clients::add)
                                .flatMap(client ->
                                        client.raw().create("/clients/c-", null, CreateMode.EPHEMERAL_SEQUENTIAL)),
                        CONNECTING_MAX)
                .blockLast();
        System.out.printf("%,d clients with tokens connected in %d ms%n", CLIENTS, millisSince(start));
    }

    /** A client ends with its only session, so a sync that succeeds shows that the session is alive. */
    private static void restart(ProcessEnsemble ensemble, ServerProcess peer, List<FluxkeeperClient> clients) {
        long start = System.nanoTime();
        peer.terminate();
        Flux.fromIterable(clients)
                .flatMap(client -> client.raw().sync(), CLIENTS)
                .blockLast();
        System.out.printf("peer %d stopped: all clients were served again after %d ms%n", peer.id, millisSince(start));
        peer.start();
        ensemble.awaitServing(peer);
    }

    private static long millisSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
    }
}
