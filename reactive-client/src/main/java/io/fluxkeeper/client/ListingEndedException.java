package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;

/**
 * A pinned (point-in-time) listing ended early because it took too long, too much changed, or the connection was lost.
 * The names listed so far are correct. Continue after the last name with a new listing.
 */
public final class ListingEndedException extends RefusedException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String after;

    public ListingEndedException(ServerReply.Refused refused, @Nullable String after) {
        super(refused);
        this.after = after;
    }

    /** The last name that was listed, for {@link ChildrenSpec#after}; null if there is none. */
    public @Nullable String after() {
        return after;
    }
}
