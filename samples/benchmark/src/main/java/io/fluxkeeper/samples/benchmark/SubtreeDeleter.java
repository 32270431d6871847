package io.fluxkeeper.samples.benchmark;

import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Deletes a subtree with plain listings and deletes, for a client library that has no call for that.
 *
 * @param children lists the names of a znode's children, or their first page
 * @param noNode the library's error for a missing znode
 * @param notEmpty the library's error for deleting a znode that has children
 */
record SubtreeDeleter(
        LoadConnection connection,
        Function<String, Mono<List<String>>> children,
        Class<? extends Throwable> noNode,
        Class<? extends Throwable> notEmpty) {
    private static final int PAGES_MAX = 100;

    Mono<Void> delete(String path) {
        return children.apply(path)
                .flatMapIterable(names -> names)
                .flatMap(name -> deleteIfLeaf(path + "/" + name), LoadConnection.SETUP_IN_FLIGHT)
                .collectList()
                .flatMapMany(Flux::fromIterable)
                .concatMap(this::delete)
                .then(connection.delete(path))
                .retryWhen(Retry.max(PAGES_MAX).filter(notEmpty::isInstance))
                .onErrorComplete(noNode)
                .then();
    }

    /** Emits the path if the znode has children, and therefore remains. */
    private Mono<String> deleteIfLeaf(String path) {
        return connection
                .delete(path)
                .then(Mono.<String>empty())
                .onErrorComplete(noNode)
                .onErrorReturn(notEmpty, path);
    }
}
