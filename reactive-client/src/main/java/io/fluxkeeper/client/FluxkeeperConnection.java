package io.fluxkeeper.client;

import io.fluxkeeper.client.support.Closing;

/**
 * Owns a client in a {@code try}-with-resources statement. The client itself cannot be {@link AutoCloseable}, because
 * its {@code close()} returns a {@code Mono}.
 *
 * <pre>{@code
 * try (FluxkeeperConnection connection = FluxkeeperClient.builder().addresses("10.0.0.1:7400").open()) {
 *     connection.client().at("/greeting").put("hello").block();
 * }
 * }</pre>
 */
public record FluxkeeperConnection(FluxkeeperClient client) implements AutoCloseable {
    /** Closes the client and waits until it is closed. Does not wait on a non-blocking or interrupted thread. */
    @Override
    public void close() {
        Closing.run(client.close());
    }
}
