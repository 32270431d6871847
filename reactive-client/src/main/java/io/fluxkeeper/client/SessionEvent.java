package io.fluxkeeper.client;

import io.fluxkeeper.core.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * A session was opened or lost. Create session-scoped state (ephemeral znodes, and the locks and leadership built on
 * them) on {@link Opened}, and treat it as gone on {@link Lost}.
 */
public sealed interface SessionEvent {
    SessionId session();

    /**
     * A new session is open.
     *
     * @param previous the last session that this subscriber saw; null if this is the first
     */
    record Opened(SessionId session, @Nullable SessionId previous) implements SessionEvent {}

    /**
     * The session has ended and its ephemeral znodes are gone, so another client may hold its locks. A disconnected
     * client does not get this event, because only the service can confirm the expiry. Use
     * {@link FluxkeeperClient#leaseLeft} and {@link SessionState.Suspended} to decide when to stop acting on a lock.
     */
    record Lost(SessionId session, Reason reason) implements SessionEvent {}

    /** Why a session has ended. */
    enum Reason {
        /** The service did not hear from the client within the session timeout. */
        EXPIRED,
        /** The application closed the client. */
        CLOSED
    }
}
