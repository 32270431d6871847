package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.RecipeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.util.retry.Retry;
import reactor.util.retry.RetryBackoffSpec;

/** Bounds the wait of a recipe that cannot go on without room in a quota. Unlike an outage, a full quota may never end. */
public final class QuotaWait {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaWait.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int RETRIES_MAX = 60;

    /** {@link RetryPolicy} would retry the service's own rejection, which is the cause of this exception. */
    public static final class NoRoomException extends RecipeException {
        private static final long serialVersionUID = 1L;

        NoRoomException(Object what, Throwable refused) {
            super(what + " found no room for a minute: " + refused.getMessage(), refused);
        }
    }

    private QuotaWait() {}

    public static boolean isExceeded(Throwable failure) {
        return failure instanceof RefusedException refused && refused.code() == ErrorCode.QUOTA_EXCEEDED;
    }

    /** Retries a write that exceeds a quota for a minute, and then fails permanently. */
    public static RetryBackoffSpec of(Object what) {
        return Retry.fixedDelay(RETRIES_MAX, PAUSE)
                .filter(QuotaWait::isExceeded)
                .doBeforeRetry(again -> {
                    if (again.totalRetries() == 1) {
                        LOG.warn(
                                "{} is waiting for room: {}",
                                what,
                                again.failure().getMessage());
                    }
                })
                .onRetryExhaustedThrow((spec, last) -> new NoRoomException(what, last.failure()));
    }
}
