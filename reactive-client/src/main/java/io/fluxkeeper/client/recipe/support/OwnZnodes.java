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
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Finds and removes the ephemeral znodes of a contender or consumer, also across lost responses. */
public final class OwnZnodes {
    private static final Duration RETRY_MIN = Duration.ofMillis(50);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    private OwnZnodes() {}

    /** After a write with an unknown outcome, emits the zxid of the child that it has created, which has its unique data. Empty if there is none. */
    static Mono<Zxid> find(FluxkeeperClient session, ZnodePath directory, byte[] data) {
        return WriteBarrier.of(session, "recovering a request for " + directory)
                .then(Children.of(session, directory).next())
                .flatMapIterable(children -> children)
                .filter(child -> Arrays.equals(data, child.data()))
                .map(child -> child.stat().czxid())
                .next();
    }

    /** Retries a write until the client has sent it. */
    private static Retry untilAccepted() {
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
