package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ChangePosition;
import org.jspecify.annotations.Nullable;

/** The service ended the stream because events were waiting and the subscriber requested none for too long. */
public final class SubscriberStalledException extends FluxkeeperException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable ChangePosition position;

    public SubscriberStalledException(@Nullable ChangePosition position, String message) {
        super(message, null);
        this.position = position;
    }

    /**
     * The position after the last delivered event. A new watch that starts from this position misses no change. Null if
     * the stream stalled while the service was still sending the full state.
     */
    public @Nullable ChangePosition position() {
        return position;
    }
}
