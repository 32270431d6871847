package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Creates missing znodes, such as the client's root or a znode's parents. Each gets its own request, so that the parents inherit their ACL whatever
 * the znode's ACL is.
 */
final class MissingZnodes {
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private MissingZnodes() {}

    /** Creates the znode and its parents, unless they exist. */
    static Mono<Void> create(FluxkeeperClient client, ZnodePath znode) {
        return withParents(client, znode, client.raw().create(znode.value(), null))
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
     * Creates the client's root (chroot) if it is missing, and then emits the client. Closes the client on failure or
     * cancellation. This method checks whether the root exists before creating it, because an ACL may let the client
     * use an existing root but not create one.
     */
    static Mono<FluxkeeperClient> ensureRoot(FluxkeeperClient client) {
        Mono<Void> rootExists = client.raw()
                .exists("/")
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
     * Queues the creation of a znode and its parents on a client that is not connected yet, so that these creates run
     * before the application's first write. If they time out, queues them again.
     */
    static void createBeforeFirstWrite(FluxkeeperClient client, ZnodePath znode) {
        Mono.just(znode)
                .expand(path -> Mono.justOrEmpty(path.parent()))
                .filter(path -> !path.isRoot())
                .sort()
                .flatMap(path -> client.raw()
                        .create(path.value(), null)

                        // In a live session, a rejection means that the znode exists or access is denied, so ignore it.
                        // Without a live session, it means that authentication failed, so retry.
                        .onErrorComplete(failure -> failure instanceof RefusedException
                                && !client.leaseLeft().isZero()))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                        .filter(failure ->
                                failure instanceof RetryableException || failure instanceof RefusedException))
                // Ignore other failures: the application will get the same error from its own calls.
                .onErrorComplete(FluxkeeperException.class)
                .subscribe();
    }

    private static boolean isUnreadable(Throwable failure) {
        return failure instanceof RefusedException refused && refused.code() == ErrorCode.NO_AUTH;
    }
}
