package io.fluxkeeper.client.watch;

import io.fluxkeeper.client.connection.Backoff;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/**
 * The part of the session that watches use. All methods except {@link #loop} must be called on the client's event loop.
 */
public interface WatchHost {
    ClientLoop loop();

    /** The current connection; null while disconnected. */
    @Nullable Link link();

    /** Returns the current session, or null if the client has none. */
    @Nullable SessionId session();

    /** Returns the highest zxid that the client has seen, or null if it has seen none. */
    @Nullable Zxid atLeast();

    /** Starts the client's initial sync if it is due, and returns whether reads and watches must wait for it. */
    boolean syncIfDue();

    /** Records a zxid received in a response, error or event. */
    void seen(Zxid zxid);

    /**
     * Reports that the service's history may have changed, for example after a restore from backup.
     *
     * @param zxid the service's latest zxid
     */
    void onHistoryChanged(Zxid zxid);

    /** Drops the current connection, if any, and fails over to the next peer. */
    void failOver(String why);

    /** Reports session expiry, which is propagated to all calls and watches. */
    void expired();

    /** Creates a backoff from the client's retry options. */
    Backoff newBackoff();

    /** Registers the watch for notifications of connection changes and of the client's termination. */
    void register(WatchSubscription watch);

    WatchRegistry watches();

    /**
     * Handles errors that concern the session or the peer rather than the request.
     *
     * @return whether the error was handled; the request then waits for the next connection or for the client to
     *     terminate
     */
    default boolean handleSessionError(ServerReply.Refused refused) {
        ErrorCode code = refused.code();
        switch (code) {
            case SESSION_EXPIRED -> expired();
            case SESSION_MOVED, UNKNOWN_SESSION -> failOver("the session is no longer attached to the connected peer");
            default -> {
                if (code.next() != ErrorCode.Next.RETRY_ELSEWHERE) {
                    return false;
                }
                failOver(code + ": " + refused.message());
            }
        }
        return true;
    }
}
