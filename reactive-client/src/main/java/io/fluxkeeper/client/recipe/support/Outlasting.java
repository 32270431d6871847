package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.util.retry.RetryBackoffSpec;

/**
 * How recipes outlast what happens to the service: an outage of any length, a path that is deleted, another history, a full
 * tree. What they need is made again once that is possible. Only a mistake of the caller and the end of the client end them.
 */
public final class Outlasting {
    private static final Logger LOG = LoggerFactory.getLogger(Outlasting.class);
    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

    /** What is over after so many tries is not worth a line in the log. */
    private static final int QUIET_TRIES = 3;

    private Outlasting() {}

    /** Whether the same may succeed later, without anything that the caller would have to do. */
    public static boolean passes(Throwable failure) {
        return failure instanceof RetryableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof RefusedException refused
                        && refused.code() != ErrorCode.NO_CHILDREN_FOR_EPHEMERALS; // a path that was never meant for it
    }

    /**
     * Tries again for as long as it takes, with a pause that grows.
     *
     * @param what has to wait, for the log
     */
    public static RetryBackoffSpec of(Object what) {
        return Chance.backoff(Long.MAX_VALUE, PAUSE_MIN)
                .maxBackoff(PAUSE_MAX)
                .transientErrors(true)
                .filter(Outlasting::passes)
                .doBeforeRetry(again -> {
                    if (again.totalRetriesInARow() == QUIET_TRIES) {
                        LOG.warn("{} waits: {}", what, String.valueOf(again.failure()));
                    }
                });
    }

    /** As {@link FluxkeeperClient#observe(ObserveSpec)}; begins anew, with a reset, should the service end it. */
    public static Flux<TreeEvent> observe(FluxkeeperClient client, ObserveSpec spec) {
        return client.observe(spec).retryWhen(of("an observation of " + spec.path()));
    }
}
