package io.fluxkeeper.client;

import io.fluxkeeper.core.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * The session has ended and its ephemeral znodes are gone. The call was not applied. Retry the call, or connect a new
 * client if this one has a {@linkplain FluxkeeperClientBuilder#singleSession single session}.
 */
public final class SessionExpiredException extends FluxkeeperException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable SessionId session;

    public SessionExpiredException(@Nullable SessionId session) {
        super(
                session == null
                        ? "the session has expired or was closed"
                        : "session " + session + " has expired or was closed",
                null);
        this.session = session;
    }

    public @Nullable SessionId session() {
        return session;
    }
}
