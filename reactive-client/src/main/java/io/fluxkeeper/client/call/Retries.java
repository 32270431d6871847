package io.fluxkeeper.client.call;

import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.util.retry.RetryBackoffSpec;

/** The retries of streams and steps that outlast any outage, such as caches and recipes. */
public final class Retries {
    /** Applications configure their logging by this released name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.fluxkeeper.client.recipe.support.RetryPolicy");

    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    public static final Duration PAUSE_MAX = Duration.ofSeconds(2);

    /** A warning is logged only after this many consecutive retries. */
    private static final int QUIET_TRIES = 3;

    private Retries() {}

    /** Whether the failure is transient, so that a retry may succeed without any action by the caller. */
    public static boolean isTransient(Throwable failure) {
        return failure instanceof RetryableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof RefusedException refused
                        && !Permissions.isDenied(refused)
                        && refused.code() != ErrorCode.INVALID_ACL
                        && refused.code() != ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
    }

    /**
     * Retries transient failures indefinitely, with exponential backoff.
     *
     * @param what describes the operation in the log
     */
    public static RetryBackoffSpec of(Object what) {
        return RandomSource.backoff(Long.MAX_VALUE, PAUSE_MIN)
                .maxBackoff(PAUSE_MAX)
                .transientErrors(true)
                .filter(Retries::isTransient)
                .doBeforeRetry(again -> {
                    if (again.totalRetriesInARow() == QUIET_TRIES) {
                        LOG.warn("{} failed and will be retried: {}", what, String.valueOf(again.failure()));
                    }
                });
    }
}
