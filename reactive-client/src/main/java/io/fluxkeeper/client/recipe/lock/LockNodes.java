package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * All lock nodes of one acquisition, created in one transaction.
 *
 * @param session the client, bound to the session that owns the znodes
 * @param data the data of each znode
 * @param taken the zxid of that transaction
 */
record LockNodes(FluxkeeperClient session, List<LockNode> all, byte[] data, Zxid taken, Runnable onDeleted) {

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
            if (node.part().kind() == LockKind.PERMIT) {
                session.raw()
                        .set(node.pathOf(node.last()).value(), data)
                        .retryWhen(OwnZnodes.untilAccepted())
                        // Ignore a failure: if the lock node is gone, its deletion wakes the next waiter.
                        .subscribe(updated -> {}, gone -> {});
            }
        }
    }

    /** Deletes the lock nodes, and completes when their deletion is certain. */
    Mono<Void> delete() {
        List<Operation> deletions = Stream.concat(paths().stream(), all.stream().flatMap(node -> node.twins().stream()))
                .map(LockNodes::deletion)
                .toList();
        return OwnZnodes.remove(session.raw()
                        .multi(deletions)
                        .then()
                        .onErrorResume(RefusedException.class, oneIsGone -> deleteOneByOne(deletions)))
                .doOnSuccess(deleted -> onDeleted.run());
    }

    private Mono<Void> deleteOneByOne(List<Operation> deletions) {
        return Flux.fromIterable(deletions)
                .concatMap(each -> session.raw().multi(List.of(each)).onErrorComplete(RefusedException.class))
                .then();
    }

    private static Operation deletion(ZnodePath path) {
        return new Operation.Delete(path, Operation.ANY_VERSION);
    }
}
