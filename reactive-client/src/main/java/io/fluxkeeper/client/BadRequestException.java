package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The call is invalid: for example, its path is malformed, or a limit or size is out of range. The call was not
 * applied, and retrying will not help.
 */
public final class BadRequestException extends FluxkeeperException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public BadRequestException(ErrorCode code, String message, @Nullable Throwable cause) {
        super(code + ": " + message, cause);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
