package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.work.ApplicationShutdown;
import java.time.Duration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import reactor.core.publisher.Mono;

/** Pauses the consumers of queues before Spring destroys the beans that their jobs use. The client closes only after those beans. */
final class ConsumerShutdown implements ApplicationListener<ContextClosedEvent>, SmartLifecycle, Ordered {
    /** Stops after the web server, whose requests may wait for jobs, and before the executors. */
    private static final int PHASE = DEFAULT_PHASE - 4096;

    private final ApplicationShutdown shutdown;
    private final Duration timeout;
    private final ApplicationContext context;
    private volatile boolean running;
    private volatile boolean closing;

    ConsumerShutdown(FluxkeeperClient client, Duration timeout, ApplicationContext context) {
        this.shutdown = ApplicationShutdown.of(client);
        this.timeout = timeout;
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            closing = true;
            shutdown.begin();
        }
    }

    /** The same event makes Spring's executors reject work. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        if (closing) {
            shutdown.pauseConsumers()
                    .timeout(ClientOwner.after(timeout), Mono.empty())
                    .block();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
