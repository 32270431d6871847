package io.fluxkeeper.spring.discovery;

import io.fluxkeeper.spring.StarterThreads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/** Publishes a {@link HeartbeatEvent} when any service changes. Spring Cloud Gateway then rebuilds its routes. */
final class HeartbeatPublisher implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatPublisher.class);

    /**
     * The delay after which the last heartbeat event is published a second time. The gateway and the load balancer fill
     * their caches asynchronously, so a stale lookup can overwrite a newer one. The second event makes them look the
     * services up again.
     */
    private static final Duration REPEAT_DELAY = Duration.ofMillis(500);

    private final FluxkeeperReactiveDiscoveryClient discovery;
    private final ApplicationEventPublisher events;
    private final AtomicLong count = new AtomicLong();
    private volatile Disposable publishing = Disposables.disposed();

    HeartbeatPublisher(FluxkeeperReactiveDiscoveryClient discovery, ApplicationEventPublisher events) {
        this.discovery = discovery;
        this.events = events;
    }

    @Override
    public void start() {
        publishing = discovery
                .changes()
                .switchMap(change -> Mono.just(0L).concatWith(Mono.delay(REPEAT_DELAY)))
                .onBackpressureLatest()
                .publishOn(StarterThreads.SCHEDULER, 1)
                .subscribe(
                        change -> publish(),
                        failed -> LOG.warn(
                                "Stopped watching for service changes after an error: {}", failed.getMessage()));
    }

    private void publish() {
        try {
            events.publishEvent(new HeartbeatEvent(this, count.incrementAndGet()));
        } catch (Throwable failed) { // even an Error must not end the heartbeats
            LOG.error("A listener failed to handle the HeartbeatEvent for a service change", failed);
        }
    }

    @Override
    public void stop() {
        publishing.dispose();
    }

    @Override
    public boolean isRunning() {
        return !publishing.isDisposed();
    }

    /**
     * Returns a low lifecycle phase, so that this bean stops after the web server. Requests that are still being served
     * may need to discover other services.
     */
    @Override
    public int getPhase() {
        return 0;
    }
}
