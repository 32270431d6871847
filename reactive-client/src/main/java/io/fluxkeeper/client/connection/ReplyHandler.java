package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/**
 * Receives the outcome of a request. Exactly one of the three callbacks runs, on the client's event loop and never from
 * within the call that sent the request. None runs after cancellation.
 *
 * @param <R> the route's response type
 */
public interface ReplyHandler<R> {
    /**
     * Called with the response to a successful request.
     *
     * @param attempt the value passed when the request was sent
     */
    void onReply(R reply, int attempt);

    void onRefused(ServerReply.Refused refused, int attempt);

    /** The {@link io.fluxkeeper.core.protocol.TraceParent} to send with the request; null for none. */
    default @Nullable String traceParent() {
        return null;
    }

    /** Called when no response can arrive any more, for example because the connection was lost. */
    void onLost(Throwable cause, int attempt);
}
