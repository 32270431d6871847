package io.fluxkeeper.client;

import org.jspecify.annotations.Nullable;

/**
 * Base class of client failures, grouped by what the caller can do: {@link RefusedException} (not applied; fails again
 * until the tree changes), {@link BadRequestException} (fix the call), {@link RetryableException} (not applied; retry),
 * {@link OutcomeUnknownException} (may have been applied), {@link SessionExpiredException} (retry in the next session),
 * {@link SubscriberStalledException} (resume from its position), {@link ClientClosedException} and
 * {@link RecipeException}.
 *
 * <p>The fields describe the failure, and the message is derived from them. There is no stack trace, because it would
 * show the event loop rather than the caller.
 */
public abstract sealed class FluxkeeperException extends UntracedException
        permits RefusedException,
                BadRequestException,
                RetryableException,
                OutcomeUnknownException,
                SessionExpiredException,
                SubscriberStalledException,
                ClientClosedException,
                RecipeException {
    private static final long serialVersionUID = 1L;

    FluxkeeperException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
