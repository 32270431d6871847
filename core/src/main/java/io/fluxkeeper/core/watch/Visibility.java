package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.znode.Stat;
import org.jspecify.annotations.Nullable;

/**
 * How a change appears to one stream under access control. A stream sends a change only if its client has had read
 * access to the znode, and to every ancestor up to the watched path, ever since the change.
 */
enum Visibility {
    HIDDEN(null),
    CREATED(EventType.CREATED),
    DATA_CHANGED(EventType.DATA_CHANGED),
    DELETED(EventType.DELETED),
    /**
     * The stream must resend the current state, because single events cannot describe the effect. For example, an ACL
     * change on a znode can hide or reveal all of its descendants.
     */
    RESET(null);

    private final @Nullable EventType event;

    Visibility(@Nullable EventType event) {
        this.event = event;
    }

    /** The event to send; null if none is sent. */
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

    /**
     * @param change a change at or below the watched path
     * @param acls the ACLs along its path since the change
     */
    static Visibility of(Change change, PathAcls acls, AclFilter aclFilter, WatchFilter interest) {
        String path = change.path().value();
        int top = interest.path().value().length();
        boolean childDeleted = change.type() == ChangeType.DELETED && path.length() > top;
        if (childDeleted && !aclFilter.allows(change.otherAcl())) {
            return HIDDEN;
        }
        int denied = acls.firstDenied(top, aclFilter::allows);
        if (denied < path.length()) {
            // An ancestor is unreadable, so the event must not be sent. If the change is a delete and the unreadable
            // ancestor is the parent, the client may have cached the znode before it lost access. Reset the stream in
            // that case, so that the client drops the deleted znode.
            return childDeleted && denied == Math.max(1, path.lastIndexOf('/')) ? RESET : HIDDEN;
        }
        Visibility own = of(aclFilter.of(change));
        if (own == HIDDEN) {
            return HIDDEN;
        }
        if (change.type() == ChangeType.ACL_CHANGED && hasChildren(change) && interest.reachesBelow(path)) {
            return RESET;
        }
        if (path.length() == top && !interest.includesWatchedZnode() || denied == path.length() && own != DELETED) {
            return HIDDEN;
        }
        return acls.isComplete(top) ? own : RESET;
    }

    private static boolean hasChildren(Change change) {
        Stat stat = change.stat();
        return stat != null && stat.numChildren() > 0;
    }
}
