package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.EventType;
import org.jspecify.annotations.Nullable;

/** The kind of change to a znode. The change log stores the ordinal, so the order must not change. */
public enum ChangeType {
    CREATED(EventType.CREATED),
    DATA_CHANGED(EventType.DATA_CHANGED),
    DELETED(EventType.DELETED),
    /**
     * A change of the ACL. It has no event type of its own: clients that gain read access see a create, and clients
     * that lose it see a delete.
     */
    ACL_CHANGED(null);

    private final @Nullable EventType event;

    ChangeType(@Nullable EventType event) {
        this.event = event;
    }

    /** Returns the event type that watches report, or null if this change has none. */
    public @Nullable EventType event() {
        return event;
    }
}
