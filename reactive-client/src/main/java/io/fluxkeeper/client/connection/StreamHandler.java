package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.ServerReply;

/**
 * Receives a stream's items, followed by at most one terminal callback. Called on the client's event loop, never from
 * within the call that opened the stream, and never after cancellation.
 *
 * @param <R> the route's item type
 */
public interface StreamHandler<R> {
    void onItem(R item);

    void onRefused(ServerReply.Refused refused);

    /** The connection was lost, or the peer ended the stream without an API error. */
    void onLost(Throwable cause);

    /** The peer has completed the stream, which it never does for a watch. */
    default void onComplete() {
        onLost(new IllegalStateException("the peer ended the stream"));
    }
}
