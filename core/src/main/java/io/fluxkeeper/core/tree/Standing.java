package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;

/** Drops the identities of deleted users. A connection can briefly outlive the account that it authenticated as. */
public final class Standing {
    private Standing() {}

    /** Returns the identities that are still valid. In the common case that is the given list itself. */
    public static List<Identity> of(List<Identity> proved, ZnodeTree tree) {
        for (int i = 0; i < proved.size(); i++) {
            if (isGone(proved.get(i), tree)) {
                List<Identity> left = new ArrayList<>(proved);
                left.removeIf(identity -> isGone(identity, tree));
                return left;
            }
        }
        return proved;
    }

    private static boolean isGone(Identity identity, ZnodeTree tree) {
        return identity.scheme().equals(Users.SCHEME) && tree.get(Users.pathOf(identity.id())) == null;
    }
}
