package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import reactor.core.publisher.Mono;

/**
 * Starts the client, and closes it after all beans that use it have been destroyed. Closing waits at most
 * {@code fluxkeeper.shutdown-timeout}. If Spring closed the client itself, shutdown during an outage would block for
 * the whole request timeout.
 */
final class ClientOwner implements DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ClientOwner.class);

    private final FluxkeeperClient client;
    private final Duration shutdownTimeout;

    ClientOwner(FluxkeeperClientBuilder builder, FluxkeeperProperties properties) {
        LOG.info("Connecting to {}; the application starts without waiting for the connection", properties);
        client = builder.start();
        shutdownTimeout = properties.shutdownTimeout();
    }

    FluxkeeperClient client() {
        return client;
    }

    @Override
    public void destroy() {
        Mono<Void> unconfirmed = Mono.fromRunnable(() ->
                LOG.warn("Fluxkeeper did not confirm the session close; the session will expire after its timeout"));
        client.close().timeout(shutdownTimeout, unconfirmed).block();
    }
}
