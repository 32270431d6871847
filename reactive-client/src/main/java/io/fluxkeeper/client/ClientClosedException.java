package io.fluxkeeper.client;

import org.jspecify.annotations.Nullable;

/**
 * The call was not applied, because the client was already closed or is unusable. If the client is unusable,
 * {@link #getCause()} says why.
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
