package io.fluxkeeper.client.recipe.work;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What happens to work that fails or takes too long.
 *
 * @param attempts the number of failures after which an element is set aside
 * @param firstDelay the delay after the first failure, which doubles with each further one
 * @param timeLimit the longest time for one attempt; null for no limit
 */
public record RetryRules(
        int attempts, Duration firstDelay, @Nullable Duration timeLimit) {
    public static final Duration USUAL_DELAY = Duration.ofSeconds(1);

    /** A job that was started this often without an outcome probably crashes its workers, and is set aside. */
    static final int STARTS_MAX = 20;

    static final Duration GROWN_DELAY_MAX = Duration.ofMinutes(1);
    private static final Duration OPTION_MAX = Duration.ofDays(365);
    private static final int DOUBLINGS_MAX = 20;

    public static Duration checkedDelay(Duration delay) {
        return checked("retryDelay", delay, Duration.ZERO);
    }

    public static Duration checkedTimeLimit(Duration limit) {
        return checked("timeLimit", limit, Duration.ofMillis(1));
    }

    private static Duration checked(String option, Duration value, Duration min) {
        if (value.compareTo(min) < 0 || value.compareTo(OPTION_MAX) > 0) {
            throw new IllegalArgumentException(
                    option + " must be " + min.toMillis() + " ms to " + OPTION_MAX.toDays() + " days, not " + value);
        }
        return value;
    }

    /** Fails the work when it exceeds the time limit, if there is one. */
    static <T> Mono<T> within(@Nullable Duration limit, Mono<T> work) {
        return limit == null
                ? work
                : work.timeout(
                        limit,
                        Mono.error(() -> new TimeoutException(
                                "the work exceeded its time limit of " + limit.toMillis() + " ms")));
    }

    long delayMillis(long failures) {
        return doubled(firstDelay, failures - 1, GROWN_DELAY_MAX);
    }

    /** Returns milliseconds. The limit applies only to the growth. */
    static long doubled(Duration first, long times, Duration limit) {
        long millis = first.toMillis();
        return Math.max(millis, Math.min(millis << Math.min(times, DOUBLINGS_MAX), limit.toMillis()));
    }
}
