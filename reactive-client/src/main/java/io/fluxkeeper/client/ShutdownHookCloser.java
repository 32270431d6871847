package io.fluxkeeper.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;

/**
 * Closes this JVM's clients at shutdown, so that their locks and ephemeral znodes are released without waiting for
 * session expiry.
 */
final class ShutdownHookCloser {
    /** The maximum time that JVM shutdown waits for the clients to close. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Set<FluxkeeperClient> OPEN = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ShutdownHookCloser::closeAll, "fluxkeeper-close"));
    }

    private ShutdownHookCloser() {}

    /** Registers the client to be closed at JVM shutdown. A client that terminates earlier is unregistered. */
    static void add(FluxkeeperClient client) {
        OPEN.add(client);
        client.sessionStates().ignoreElements().onErrorComplete().subscribe(null, null, () -> OPEN.remove(client));
    }

    private static void closeAll() {
        Flux.fromIterable(OPEN)
                .flatMap(client -> client.close().onErrorComplete())
                .then()
                .toFuture()
                // Reactor's timer may be the thread that has called System.exit. The remaining sessions will expire.
                .completeOnTimeout(null, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
