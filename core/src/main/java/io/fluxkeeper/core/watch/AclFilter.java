package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a single ACL gives read access to the client of a watch stream. {@link Visibility} combines these
 * checks for a znode and its ancestors.
 */
final class AclFilter {
    private static final ZnodePath USERS = new ZnodePath(Users.PATH);

    /** Allows everything. */
    static final AclFilter ALLOW_ALL = new AclFilter(List.of(), false, null);

    private final List<Identity> identities;
    private final boolean enforced;
    private final @Nullable ZnodeTree tree;

    private AclFilter(List<Identity> identities, boolean enforced, @Nullable ZnodeTree tree) {
        this.identities = identities;
        this.enforced = enforced;
        this.tree = tree;
    }

    /**
     * Creates the filter for a client that watches the path.
     *
     * @param enforced whether ACLs are enforced
     * @param tree used to look up which users still exist
     */
    static AclFilter of(List<Identity> identities, ZnodePath path, boolean enforced, ZnodeTree tree) {
        boolean mayIncludeUsers = path.contains(USERS) || Users.isWithin(path.value());
        return (enforced || mayIncludeUsers) && !AccessRules.isSuper(identities)
                ? new AclFilter(identities, enforced, tree)
                : ALLOW_ALL;
    }

    /** Whether one of the two filters enforces ACLs and the other does not. */
    boolean differsFrom(AclFilter other) {
        return enforced != other.enforced;
    }

    /** Whether this filter can hide anything. */
    boolean isLimited() {
        return this != ALLOW_ALL;
    }

    boolean allows(@Nullable List<Acl> acl) {
        return acl == null
                || tree == null
                || AccessRules.allow(acl, Acl.READ, EffectiveIdentities.of(identities, tree), enforced);
    }

    /** Returns the event type that the client sees for the change, or null if the change is hidden. */
    @Nullable EventType of(Change change) {
        boolean shown = allows(change.acl());
        if (change.type() != ChangeType.ACL_CHANGED) {
            return shown ? change.type().event() : null;
        }
        return shown == allows(change.otherAcl()) ? null : shown ? EventType.CREATED : EventType.DELETED;
    }
}
