package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.FluxkeeperClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Tells a client's consumers that their application is closing what their jobs need, and will then close the client. Thread-safe.
 * Not part of the API.
 *
 * @hidden
 */
public final class ApplicationShutdown {
    /** How long a consumer waits for the client to close. It then goes on, because the shutdown may be waiting for its jobs. */
    public static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /** One step for each running consumer. */
    private final Set<Mono<Void>> pauses = ConcurrentHashMap.newKeySet();

    private volatile boolean begun;

    private ApplicationShutdown() {}

    public static ApplicationShutdown of(FluxkeeperClient client) {
        return client.attachment(ApplicationShutdown.class, ApplicationShutdown::new);
    }

    /** From now on, a job's failure does not count if the client closes soon afterwards. */
    public void begin() {
        begun = true;
    }

    /** Keeps the running consumers of queues from taking elements, and completes when their jobs have had their grace period. */
    public Mono<Void> pauseConsumers() {
        return Mono.defer(() -> Mono.when(List.copyOf(pauses)));
    }

    public boolean hasBegun() {
        return begun;
    }

    Disposable onPause(Mono<Void> step) {
        pauses.add(step);
        return () -> pauses.remove(step);
    }
}
