package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Finds and removes the ephemeral znodes of a contender or consumer, also across lost responses. */
public final class OwnZnodes {
    private static final Duration RETRY_MIN = Duration.ofMillis(50);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    private OwnZnodes() {}

    /** After a write with an unknown outcome, lists the children that it has created, which it recognizes by their unique data. */
    public static Mono<List<Found>> find(FluxkeeperClient session, List<ZnodePath> directories, byte[] data) {
        String what = "recovering a request for " + directories.get(0);
        Mono<List<Found>> found = Flux.fromIterable(directories)
                .concatMap(directory -> Children.of(session, directory)
                        .next()
                        .flatMapIterable(children -> children)
                        .filter(child -> Arrays.equals(data, child.data()))
                        .map(child -> new Found(
                                directory.child(child.name()), child.stat().czxid())))
                .collectList();
        return WriteBarrier.of(session, what).then(found);
    }

    public record Found(ZnodePath path, Zxid created) {}

    /** Retries a write until the client has sent it. */
    public static Retry untilAccepted() {
        return RandomSource.backoff(Long.MAX_VALUE, RETRY_MIN)
                .maxBackoff(RETRY_MAX)
                .filter(RetryableException.class::isInstance);
    }

    /**
     * Runs an idempotent removal, and completes once it is certain. It is certain if the session is ending, and after a
     * timeout, since it is then repeated in the background for as long as the session lives.
     */
    public static Mono<Void> remove(Mono<?> removal) {
        return removal.then()
                .onErrorResume(RetryableException.class, busy -> removal.then().retryWhen(untilAccepted()))
                .doOnError(
                        OutcomeUnknownException.class,
                        unknown -> inBackground(Mono.delay(RETRY_MIN).then(Mono.defer(() -> remove(removal)))))
                .onErrorComplete(failure -> failure instanceof OutcomeUnknownException || isSessionOver(failure));
    }

    public static boolean isSessionOver(Throwable failure) {
        return failure instanceof SessionExpiredException || failure instanceof ClientClosedException;
    }

    /** Runs a removal that nobody waits for. */
    public static void inBackground(Mono<Void> removal) {
        removal.subscribe(
                null,
                failure -> LoggerFactory.getLogger(OwnZnodes.class)
                        .warn("a recipe's znode stays until the session ends: {}", failure.toString()));
    }
}
