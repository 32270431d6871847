package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.recipe.queue.QueueFullException;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.support.RandomSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** How the jobs of one consumer wait for room in a queue or a quota. They wait until they are cancelled. Thread-safe. */
final class BackPressure {
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);

    private static final Duration COMMIT_PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration COMMIT_PAUSE_MAX = Duration.ofSeconds(2);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    /** Each pausing job prolongs the pauses by up to this time, so that thousands of jobs do not keep the ensemble busy. */
    private static final long SPREAD_MILLIS = 2;

    private final AtomicInteger pausing = new AtomicInteger();
    private final AtomicLong nextWarningMillis = new AtomicLong(Long.MIN_VALUE);

    /** Whether work has failed because a queue or a quota is full. */
    static boolean isCauseOf(Throwable failure) {
        return JobFailures.hasCause(
                failure, cause -> cause instanceof QueueFullException || QuotaWait.isExceeded(cause));
    }

    /**
     * Repeats a commit while it finds no room.
     *
     * @param mayWait selects the rejections that this retry handles
     * @param lost fails when the wait must end. It does not cancel a commit that is in flight
     */
    Retry ofCommit(Object job, Predicate<Throwable> mayWait, Mono<Void> lost) {
        return Retry.from(failures -> failures.concatMap(failed -> {
            Throwable full = failed.failure();
            if (!QuotaWait.isExceeded(full) || !mayWait.test(full)) {
                return Mono.error(full);
            }
            long millis = RetryRules.doubled(COMMIT_PAUSE_MIN, failed.totalRetries(), COMMIT_PAUSE_MAX);
            // The jitter spreads the waiting jobs, so that room is used soon after it appears.
            return Mono.firstWithSignal(
                            lost, pause(job, full, RandomSource.current().nextLong(millis / 2, millis)))
                    .thenReturn(true);
        }));
    }

    /** Completes when work that has found no room may run again. It ignores {@code retryDelay}, which may be zero. */
    Mono<Void> beforeRestart(Object job, Throwable full, long starts) {
        return pause(job, full, RetryRules.doubled(RetryRules.USUAL_DELAY, starts - 1, RetryRules.GROWN_DELAY_MAX));
    }

    private Mono<Void> pause(Object job, Throwable full, long millis) {
        long now = WorkQueue.nowMillis();
        long next = nextWarningMillis.get();
        if (now >= next && nextWarningMillis.compareAndSet(next, now + WARNING_INTERVAL.toMillis())) {
            LOG.warn("{} is waiting for room, which costs no attempt: {}", job, full.getMessage());
        }
        return Mono.using(
                pausing::getAndIncrement,
                others -> Mono.delay(Duration.ofMillis(
                                millis + RandomSource.current().nextLong(0, others * SPREAD_MILLIS + 1)))
                        .then(),
                others -> pausing.decrementAndGet());
    }
}
