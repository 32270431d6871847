package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.recipe.support.RandomSource;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * All lock nodes of one acquisition, created in one transaction.
 *
 * @param session the client, bound to the session that owns the znodes
 * @param data the data of each znode
 * @param taken the zxid of that transaction
 */
record LockNodes(FluxkeeperClient session, List<LockNode> all, byte[] data, Zxid taken, Runnable onDeleted) {
    private static final Duration RETRY_MIN = Duration.ofMillis(50);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    List<ZnodePath> paths() {
        return all.stream()
                .flatMap(node -> node.names().stream().map(node::pathOf))
                .toList();
    }

    /**
     * Called after acquiring permits. Updates the data of the last permit znode, which the next waiter watches. That
     * waiter then starts watching for released permits.
     */
    void notifyNextWaiter() {
        for (LockNode node : all) {
            if (node.part().kind() == LockNodeName.Kind.PERMIT) {
                session.raw()
                        .set(node.pathOf(node.last()).value(), data)
                        .retryWhen(retryUntilAccepted())
                        // Ignore a failure: if the lock node is gone, its deletion wakes the next waiter.
                        .subscribe(updated -> {}, gone -> {});
            }
        }
    }

    /**
     * Deletes the lock nodes. Completes when they are deleted, or when their deletion is certain. Deletion is certain
     * if the session is ending, because the nodes are ephemeral. Deletion is also certain after a timeout, because the
     * client keeps resending the delete for as long as the session lives.
     */
    Mono<Void> delete() {
        List<Operation> deletions = Stream.concat(paths().stream(), all.stream().flatMap(node -> node.twins().stream()))
                .map(LockNodes::deletion)
                .toList();
        return session.raw()
                .multi(deletions)
                .then()
                .onErrorResume(RefusedException.class, oneIsGone -> deleteOneByOne(deletions))
                .retryWhen(retryUntilAccepted())
                .onErrorComplete(LockNodes::isDeletionCertain)
                .doOnSuccess(deleted -> onDeleted.run());
    }

    private static Retry retryUntilAccepted() {
        return RandomSource.backoff(Long.MAX_VALUE, RETRY_MIN)
                .maxBackoff(RETRY_MAX)
                .filter(RetryableException.class::isInstance);
    }

    private Mono<Void> deleteOneByOne(List<Operation> deletions) {
        return Flux.fromIterable(deletions)
                .concatMap(each -> session.raw().multi(List.of(each)).onErrorComplete(RefusedException.class))
                .then();
    }

    private static Operation deletion(ZnodePath path) {
        return new Operation.Delete(path, Operation.ANY_VERSION);
    }

    private static boolean isDeletionCertain(Throwable failure) {
        return failure instanceof SessionExpiredException
                || failure instanceof ClientClosedException
                || failure instanceof OutcomeUnknownException;
    }
}
