package io.fluxkeeper.server.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A test fixture with one peer and its clients. */
final class RecipeFixture implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(60);

    final FluxkeeperServer server = FluxkeeperServer.builder()
            .set(ConfigKey.ZOOKEEPER_PORT, "0")
            .start()
            .block(SOON);
    private final List<FluxkeeperClient> clients = new ArrayList<>();

    RecipeFixture() {
        server.ready().block(SOON);
    }

    FluxkeeperClient client() {
        return client(Duration.ofSeconds(10));
    }

    FluxkeeperClient client(Duration sessionTimeout) {
        return client(builder -> builder.sessionTimeout(sessionTimeout));
    }

    FluxkeeperClient client(UnaryOperator<FluxkeeperClientBuilder> options) {
        FluxkeeperClient client = options.apply(FluxkeeperClient.builder())
                .addresses(server.clientAddress().toString())
                .lasting()
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    List<String> children(String path) {
        return clients.get(0)
                .at(path)
                .freshness(Freshness.linearizable())
                .childNames()
                .collectList()
                .block(SOON);
    }

    /** Polls, because lock nodes are deleted asynchronously. */
    void expectNothingLeftAt(String path) {
        await().atMost(SOON).untilAsserted(() -> assertThat(children(path)).isEmpty());
    }

    @Override
    public void close() {
        clients.forEach(client -> client.close().block(SOON));
        server.stop().block(SOON);
    }
}
