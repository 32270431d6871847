package io.fluxkeeper.client.session;

import io.fluxkeeper.client.watch.WatchHost;
import org.jspecify.annotations.Nullable;

/** The part of the session that pending reads and writes use. Called on the client's event loop. */
interface CallHost extends WatchHost {
    /** Reports a successful response, which resets the reconnect backoff. */
    void progress();

    /** Sends the queued reads below this {@link ClientCall#order} that no longer have to wait. */
    void sendReadsBefore(long order);

    /** The last connection failure; null if the client is connected or no attempt has failed yet. */
    @Nullable Throwable connectionFailure();

    /** Whether calls are instrumented with Micrometer and may therefore carry a trace context. */
    boolean isObserved();

    /** Whether the call must wait, because a watch that was registered before it has not been sent yet. */
    default boolean waitsForWatches(ClientCall<?> call) {
        return watches().hasUnsentUpTo(call.precedingWatch);
    }
}
