package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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

    private static final Logger LOG = LoggerFactory.getLogger(Fallback.class);
    private static final Duration WARNING_INTERVAL = Duration.ofHours(1);

    /** When each kind of rejection was last logged. */
    private final Map<ErrorCode, Long> warnedNanos = new ConcurrentHashMap<>();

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
        Long warned = warnedNanos.get(rejected.code());
        if (warned == null || now() - warned >= WARNING_INTERVAL.toNanos()) {
            warnedNanos.put(rejected.code(), now());
            LOG.warn(
                    "a recipe falls back to ordinary writes, which are slower and do not enforce a queue's capacity strictly,"
                            + " because the service rejected its operation: {}",
                    rejected.getMessage());
        }
        return true;
    }

    /** Completes once the ensemble accepts the operations, by trying one that has no effect. */
    public Mono<Void> awaitUpgrade(Mono<?> probe) {
        return Mono.delay(RECHECK_INTERVAL)
                .then(probe.onErrorComplete())
                .repeat()
                .next()
                .doOnNext(accepted -> {
                    rejectedNanos = null;
                    LOG.info("the service now supports the operations of recipes; leaving the fallback");
                })
                .then();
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
