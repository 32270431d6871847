package io.fluxkeeper.client;

import org.jspecify.annotations.Nullable;

/** No peer could be reached in time. The call was not applied. */
public final class NotReachableException extends RetryableException {
    private static final long serialVersionUID = 1L;

    /** @param cause the failure of the last attempt, or null */
    public NotReachableException(String message, @Nullable Throwable cause) {
        super(null, message, cause);
    }
}
