package io.fluxkeeper.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;

/**
 * Closes this JVM's clients at shutdown, so that their locks and ephemeral znodes are released without waiting for
 * session expiry.
 */
final class ShutdownHookCloser {
    /** How long the exit waits for cancelled work, which may itself be calling {@code System.exit}, and then for the service. */
    private static final Duration STAGE_MAX = Duration.ofSeconds(5);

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
                .flatMap(client -> ClientInternals.shutdown(client).closeAtExit(STAGE_MAX), Integer.MAX_VALUE)
                .blockLast();
    }
}
