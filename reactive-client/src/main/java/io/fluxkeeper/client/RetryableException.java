package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The call was not applied, despite the client's own retries. It may succeed later. */
public sealed class RetryableException extends FluxkeeperException
        permits TooBusyException, NotReachableException, NotFreshEnoughException {
    private static final long serialVersionUID = 1L;

    private final @Nullable ErrorCode code;

    public RetryableException(@Nullable ErrorCode code, String message, @Nullable Throwable cause) {
        super(code == null ? message : code + ": " + message, cause);
        this.code = code;
    }

    /** The error code from the last peer tried; null if the failure originated in the client. */
    public @Nullable ErrorCode code() {
        return code;
    }
}
