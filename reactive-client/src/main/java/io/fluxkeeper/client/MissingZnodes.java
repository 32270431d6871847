package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Creates znodes that the client itself needs. Uses one plain create per znode, which works at every semantics version.
 */
final class MissingZnodes {
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private MissingZnodes() {}

    /** Creates the znode and its parents, unless they exist. */
    static Mono<Void> create(FluxkeeperClient client, ZnodePath znode) {
        return withParents(client, znode, client.create(znode.value(), null))
                .then()
                .onErrorComplete(NodeExistsException.class);
    }

    /** Runs a create. If parents are missing, creates them and retries the create once. */
    static <T> Mono<T> withParents(FluxkeeperClient client, ZnodePath znode, Mono<T> creation) {
        ZnodePath parent = znode.parent();
        return parent == null
                ? creation
                : creation.onErrorResume(
                        NoNodeException.class, orphan -> create(client, parent).then(creation));
    }

    /**
     * Emits a new client once its root exists, and closes the client on failure or cancellation. Checks for the root
     * first, because a client may be allowed to use an existing root but not to create it.
     */
    static Mono<FluxkeeperClient> ensureRoot(FluxkeeperClient client) {
        Mono<Void> rootExists = client.exists("/")
                .hasElement()
                .onErrorReturn(MissingZnodes::isUnreadable, true)
                .flatMap(exists -> exists ? Mono.empty() : create(client, ZnodePath.ROOT));
        return Mono.usingWhen(
                Mono.just(client),
                rootExists::thenReturn,
                kept -> Mono.empty(),
                (unwanted, failure) -> unwanted.close(),
                FluxkeeperClient::close);
    }

    /**
     * For a client that is not connected yet: queues the creation of a znode and its parents ahead of the application's
     * writes, and queues it again after each timeout.
     */
    static void createAhead(FluxkeeperClient client, ZnodePath znode) {
        Mono.just(znode)
                .expand(path -> Mono.justOrEmpty(path.parent()))
                .filter(path -> !path.isRoot())
                .sort()
                .flatMap(path -> client.create(path.value(), null)
                        .onErrorComplete(RefusedException.class)) // already exists, or access denied
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY).filter(RetryableException.class::isInstance))
                .onErrorComplete(FluxkeeperException.class) // the application's own calls report the same error
                .subscribe();
    }

    private static boolean isUnreadable(Throwable failure) {
        return failure instanceof RefusedException refused && refused.code() == ErrorCode.NO_AUTH;
    }
}
