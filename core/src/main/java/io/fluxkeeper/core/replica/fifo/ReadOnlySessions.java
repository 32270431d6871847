package io.fluxkeeper.core.replica.fifo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.session.SessionKeys;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.state.StateMachine;
import org.jspecify.annotations.Nullable;

/** The sessions of ZooKeeper clients in read-only mode. They are not logged, and keep no real session alive. */
final class ReadOnlySessions {
    private static final long FIRST_ID = ZooKeeperSessions.FIRST_READ_ONLY_ID;

    private ReadOnlySessions() {}

    /** Answers a connect request, and makes the connection read-only if the answer is not an error. */
    static ServerReply connect(ReplicaContext context, Caller from, FifoRequest.Connect connect, int timeoutMillis) {
        Refused refused = check(context.state, from, connect);
        if (refused == null) {
            refused = context.readOnly.begin(from.connection());
        }
        SessionId session = connect.session() == null ? new SessionId(FIRST_ID + from.connection()) : connect.session();
        return refused != null
                ? refused
                : new ServerReply.SessionOpened(
                        context.state.applied(), session, connect.password(), timeoutMillis, 0, 0);
    }

    private static @Nullable Refused check(StateMachine state, Caller from, FifoRequest.Connect connect) {
        Zxid applied = state.applied();
        SessionId session = connect.session();
        if (connect.seen().isAfter(applied)) {
            return Refused.of(applied, ErrorCode.PEER_BEHIND, "the client has seen a newer state than this peer has");
        }
        if (session == null) {
            return null;
        }
        if (state.session(session) == null && session.value() > applied.value() && session.value() < FIRST_ID) {
            return Refused.of(applied, ErrorCode.PEER_BEHIND, "the session is newer than this peer's state");
        }
        byte[] keys = SessionKeys.keysAtZooKeeperPort(session, connect.password(), from.identities());
        if (!state.mayAttach(session, keys)) {
            return Refusals.sessionExpired(applied, session);
        }
        // A connected client believes that it still holds its locks, while a quorum elsewhere may expire its session.
        return state.tree().ephemeralCount(session) == 0
                ? null
                : Refused.of(applied, ErrorCode.NOT_SERVING, "a session with ephemeral znodes needs a quorum");
    }

    /** Returns the local request that stands for this one on a read-only connection. */
    static FifoRequest localFormOf(FifoRequest request) {
        if (request instanceof FifoRequest.Logged) {
            return new FifoRequest.Refuse(ErrorCode.READ_ONLY, "");
        }
        return request instanceof FifoRequest.Heartbeat ? new FifoRequest.Pass() : request;
    }
}
