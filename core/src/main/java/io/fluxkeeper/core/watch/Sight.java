package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.Standing;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks single ACLs for the client of a stream. {@link Visibility} combines those along a path. */
final class Sight {
    private static final ZnodePath USERS = new ZnodePath(Users.PATH);

    /** Everything. */
    static final Sight FULL = new Sight(List.of(), false, null);

    private final List<Identity> who;
    private final boolean enforced;
    private final @Nullable ZnodeTree tree;

    private Sight(List<Identity> who, boolean enforced, @Nullable ZnodeTree tree) {
        this.who = who;
        this.enforced = enforced;
        this.tree = tree;
    }

    /**
     * Of whoever watches that path.
     *
     * @param enforced whether access control lists count
     * @param tree knows which users there are
     */
    static Sight of(List<Identity> who, ZnodePath path, boolean enforced, ZnodeTree tree) {
        boolean mayMeetUsers = path.contains(USERS) || Users.isWithin(path.value());
        return (enforced || mayMeetUsers) && !AccessRules.isSuper(who) ? new Sight(who, enforced, tree) : FULL;
    }

    /** Whether the other one shows a znode by other rules. */
    boolean differsFrom(Sight other) {
        return enforced != other.enforced;
    }

    /** Whether there may be something that it does not show. */
    boolean isLimited() {
        return this != FULL;
    }

    boolean shows(@Nullable List<Acl> acl) {
        return acl == null || tree == null || AccessRules.allow(acl, Acl.READ, Standing.of(who, tree), enforced);
    }

    /** What the change looks like; null for nothing. */
    @Nullable EventType of(Change change) {
        boolean shown = shows(change.acl());
        if (change.type() != ChangeType.ACL_CHANGED) {
            return shown ? change.type().event() : null;
        }
        return shown == shows(change.otherAcl()) ? null : shown ? EventType.CREATED : EventType.DELETED;
    }
}
