package io.fluxkeeper.client;

import io.fluxkeeper.core.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * The session has ended and its ephemeral znodes are gone. The call was not applied. Connect a new client or, if the
 * client is {@linkplain FluxkeeperClientBuilder#lasting lasting}, retry the call.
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
