package io.fluxkeeper.client.support;

import java.time.Duration;
import java.util.function.Predicate;
import reactor.util.retry.Retry;

/** The retries of an update that reads a znode, and then writes it unless it has changed. */
public final class Conflicts {
    private static final Duration RETRY_MIN = Duration.ofMillis(5);
    private static final Duration RETRY_MAX = Duration.ofMillis(500);

    private Conflicts() {}

    /**
     * Retries without limit. Each conflict means that another client's write succeeded, so the clients as a whole make progress,
     * although one client may keep losing.
     */
    public static Retry retry(Predicate<Throwable> isConflict) {
        return RandomSource.backoff(Long.MAX_VALUE, RETRY_MIN)
                .maxBackoff(RETRY_MAX)
                .filter(isConflict);
    }
}
