package io.fluxkeeper.server.admin;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Timeouts for work that fails in ordinary use, such as a request that the replica rejects. Reactor's {@code timeout}
 * logs an error that arrives just after the client has disconnected as if it were a defect. These operators pass the
 * error through the timeout as a value, so it is discarded like any other late result.
 */
final class Timeouts {
    private Timeouts() {}

    /** Fails with a {@link TimeoutException} if the source has not answered within {@code limit}. */
    static <T> Function<Mono<T>, Mono<T>> after(Duration limit) {
        return source -> source.materialize().timeout(limit).dematerialize();
    }

    /** Switches to {@code fallback} if the source has not answered within {@code limit}. */
    static <T> Function<Mono<T>, Mono<T>> after(Duration limit, Mono<T> fallback) {
        return source ->
                source.materialize().timeout(limit, fallback.materialize()).dematerialize();
    }
}
