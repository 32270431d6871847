package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;

/** Drops the identities of deleted users. A connection can stay open briefly after its user has been deleted. */
public final class EffectiveIdentities {
    private EffectiveIdentities() {}

    /** Returns the identities that are still valid. In the common case that is the given list itself. */
    public static List<Identity> of(List<Identity> authenticated, ZnodeTree tree) {
        for (int i = 0; i < authenticated.size(); i++) {
            if (isDeletedUser(authenticated.get(i), tree)) {
                List<Identity> remaining = new ArrayList<>(authenticated);
                remaining.removeIf(identity -> isDeletedUser(identity, tree));
                return remaining;
            }
        }
        return authenticated;
    }

    private static boolean isDeletedUser(Identity identity, ZnodeTree tree) {
        return identity.scheme().equals(Users.SCHEME) && tree.get(Users.pathOf(identity.id())) == null;
    }
}
