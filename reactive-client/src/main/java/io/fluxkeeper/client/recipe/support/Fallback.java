package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Decides whether a recipe's step is an operation of the service, or is assembled from ordinary reads and writes. The
 * client tries the operation, and an ensemble below semantics version 7 rejects it without applying anything. Both ways
 * use the same znodes, so they can be mixed freely. Thread-safe.
 */
public final class Fallback {
    /** How long the client assumes that an ensemble still lacks the operations. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(30);

    private volatile @Nullable Long rejectedNanos;

    private Fallback() {}

    public static Fallback of(FluxkeeperClient client) {
        return client.attachment(Fallback.class, Fallback::new);
    }

    /** Whether the ensemble has recently rejected an operation as unknown. */
    public boolean isNeeded() {
        Long rejected = rejectedNanos;
        return rejected != null && now() - rejected < RECHECK_INTERVAL.toNanos();
    }

    /** Whether the step should be repeated with ordinary writes, which also accept paths and data that the operations reject. */
    public boolean isNeededAfter(Throwable failure) {
        if (!(failure instanceof BadRequestException rejected) || rejected.code() == ErrorCode.TOO_LARGE) {
            return false;
        }
        if (rejected.code() != ErrorCode.BAD_ARGUMENTS) {
            rejectedNanos = now();
        }
        return true;
    }

    /** Runs the operation, or else its replacement. */
    public <T> Mono<T> choose(Mono<T> operation, Supplier<Mono<T>> replacement) {
        return Mono.defer(() -> isNeeded()
                ? replacement.get()
                : operation.onErrorResume(this::isNeededAfter, rejected -> replacement.get()));
    }

    private static long now() {
        return Schedulers.parallel().now(TimeUnit.NANOSECONDS);
    }
}
