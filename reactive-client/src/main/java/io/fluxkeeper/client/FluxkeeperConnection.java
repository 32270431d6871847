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
    /** Runs {@link FluxkeeperClient#close} and waits for it, unless this thread must not block or is interrupted. */
    @Override
    public void close() {
        Closing.run(client.close());
    }
}
