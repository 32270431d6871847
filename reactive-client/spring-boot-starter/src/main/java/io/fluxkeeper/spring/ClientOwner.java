package io.fluxkeeper.spring;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import reactor.core.publisher.Mono;

/**
 * Starts the client, and closes it after all beans that use it have been destroyed. The confirmation is awaited for at most
 * {@code fluxkeeper.shutdown-timeout}. If Spring closed the client itself, shutdown during an outage would block for
 * the whole request timeout.
 */
final class ClientOwner implements ApplicationListener<ContextClosedEvent>, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ClientOwner.class);

    private final FluxkeeperClient client;
    private final Duration shutdownTimeout;
    private final ApplicationContext context;

    ClientOwner(FluxkeeperClientBuilder builder, FluxkeeperProperties properties, ApplicationContext context) {
        this.context = context;
        LOG.info("Connecting to {}; the application starts without waiting for the connection", properties);
        client = builder.start();
        shutdownTimeout = properties.shutdownTimeout();
    }

    FluxkeeperClient client() {
        return client;
    }

    /**
     * Closes the client early if it stays disconnected during shutdown. Its pending calls then fail, instead of holding
     * up the requests, jobs and destroy methods that Spring waits for.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            client.sessionStates()
                    .map(ConnectionMonitor::stateOf)
                    .startWith(ConnectionMonitor.State.CONNECTING)
                    .map(state -> state == ConnectionMonitor.State.CONNECTED || state == ConnectionMonitor.State.CLOSED)
                    .distinctUntilChanged()
                    .switchMap(settled -> settled ? Mono.<Long>empty() : Mono.delay(shutdownTimeout))
                    .next()
                    .doOnNext(late -> LOG.warn("Fluxkeeper is unreachable during shutdown; closing the client"))
                    .flatMap(late -> client.close())
                    .subscribe();
        }
    }

    @Override
    public void destroy() {
        Mono<Boolean> closed = ClientInternals.shutdown(client).closeAtExit(shutdownTimeout);
        if (!closed.blockOptional().orElseThrow()) {
            LOG.warn(
                    "The session was not closed within fluxkeeper.shutdown-timeout, because work is still running or"
                            + " Fluxkeeper did not confirm it; if the process exits now, the session will expire after its timeout");
        }
    }
}
