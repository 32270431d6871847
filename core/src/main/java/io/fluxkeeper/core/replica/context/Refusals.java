package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;

/** The errors that several processors reply with. */
public final class Refusals {
    public static final String SHUTTING_DOWN = "this peer is shutting down; try another peer";

    private Refusals() {}

    /** The error for a request whose session is not attached on its connection. */
    public static Refused notAttached(ReplicaContext context, SessionId session) {
        Zxid applied = context.state.applied();
        boolean couldBeKnown = session.value() <= applied.value();
        if (couldBeKnown && context.state.session(session) == null) {
            return sessionExpired(applied, session);
        }
        return context.shuttingDown
                ? Refused.of(applied, ErrorCode.SHUTTING_DOWN, SHUTTING_DOWN)
                : Refused.of(
                        applied,
                        ErrorCode.UNKNOWN_SESSION,
                        "session " + session
                                + " is not attached on this connection; attach it with session.open first");
    }

    public static Refused sessionExpired(Zxid applied, SessionId session) {
        return Refused.of(
                applied,
                ErrorCode.SESSION_EXPIRED,
                "session " + session + " has expired or was closed; open a new one");
    }
}
