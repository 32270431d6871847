package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.znode.Stat;
import org.jspecify.annotations.Nullable;

/**
 * What a change means to one stream under access control. A stream shows a change only if its client has been allowed,
 * from then until now, to read the znode and every ancestor up to the watched path.
 */
enum Visibility {
    HIDDEN(null),
    CREATED(EventType.CREATED),
    DATA_CHANGED(EventType.DATA_CHANGED),
    DELETED(EventType.DELETED),
    /** Znodes appear or disappear that have no changes of their own to show, so the stream must send the state anew. */
    RESET(null);

    private final @Nullable EventType event;

    Visibility(@Nullable EventType event) {
        this.event = event;
    }

    /** Null if no change is sent. */
    @Nullable EventType event() {
        return event;
    }

    static Visibility of(@Nullable EventType event) {
        if (event == null) {
            return HIDDEN;
        }
        return switch (event) {
            case CREATED -> CREATED;
            case DATA_CHANGED -> DATA_CHANGED;
            case DELETED -> DELETED;
        };
    }

    /** @param change at or below the watched path @param acls along its path, since the change */
    static Visibility of(Change change, PathAcls acls, Sight sight, Interest interest) {
        String path = change.path().value();
        int top = interest.path().value().length();
        boolean childDeleted = change.type() == ChangeType.DELETED && path.length() > top;
        if (childDeleted && !sight.shows(change.otherAcl())) {
            return HIDDEN;
        }
        int denied = acls.firstDenied(top, sight::shows);
        if (denied < path.length()) {
            // The parent was closed after this deletion, so the client may still have the znode, but may not be told of
            // it.
            return childDeleted && denied == Math.max(1, path.lastIndexOf('/')) ? RESET : HIDDEN;
        }
        Visibility own = of(sight.of(change));
        if (own == HIDDEN) {
            return HIDDEN;
        }
        if (change.type() == ChangeType.ACL_CHANGED && hasChildren(change) && interest.reachesBelow(path)) {
            return RESET;
        }
        if (path.length() == top && !interest.includesTop() || denied == path.length() && own != DELETED) {
            return HIDDEN;
        }
        return acls.isComplete(top) ? own : RESET;
    }

    private static boolean hasChildren(Change change) {
        Stat stat = change.stat();
        return stat != null && stat.numChildren() > 0;
    }
}
