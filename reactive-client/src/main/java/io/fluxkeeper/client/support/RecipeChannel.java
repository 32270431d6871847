package io.fluxkeeper.client.support;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.WriteStamp;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A {@code lock} or {@code consume} stream that survives reconnects. Its write is applied exactly once and in order with
 * the client's other writes. Paths are absolute. Thread-safe.
 */
public interface RecipeChannel {
    /** The part of a client that recipes need beyond its API. */
    interface Host {
        /** The current session; null if there is none. */
        @Nullable SessionId liveSession();

        RecipeChannel newChannel(SessionId session, Listener listener);

        Shutdown shutdown();

        /** Fails when the client has terminated, with the error that its calls get from then on. Never emits or completes. */
        <T> Mono<T> termination();
    }

    /** Called on the client's event loop. */
    interface Listener {
        /** Builds the request, either with a stamp, or with a session and a token. */
        RecipeRequest request(@Nullable WriteStamp stamp, @Nullable SessionId session, @Nullable Zxid token);

        void onItem(RecipeItem item);

        /** @param failure null if the peer has completed the stream */
        void onEnd(@Nullable Throwable failure);
    }

    /** Sends the write, and emits the token before the first item. Subscribe once, and use {@link #close} instead of cancelling. */
    Mono<Zxid> start();

    /** Opens the stream after {@link #start} has failed with an unknown outcome, and the token was found in the tree. */
    void resume(Zxid token);

    /** Asks for more claims. */
    void request(int claims);

    /** Stops calling the listener. {@link #start} fails if the write has not been sent yet. */
    void close();
}
