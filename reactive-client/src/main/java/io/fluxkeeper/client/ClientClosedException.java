package io.fluxkeeper.client;

import org.jspecify.annotations.Nullable;

/**
 * The client was closed before the call, or is unusable for the reason given by the cause. The call was not applied.
 */
public final class ClientClosedException extends FluxkeeperException {
    private static final long serialVersionUID = 1L;

    public ClientClosedException() {
        this("the client is closed", null);
    }

    public ClientClosedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Creates the exception for missing or incompatible libraries on the class path. */
    public static ClientClosedException of(LinkageError linkageError) {
        return new ClientClosedException(
                "the client is unusable because libraries on the class path are missing or" + " incompatible: "
                        + linkageError,
                linkageError);
    }
}
