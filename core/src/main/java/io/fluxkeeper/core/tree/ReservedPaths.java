package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.Users;
import org.jspecify.annotations.Nullable;

/**
 * Finds existing znodes at paths that a newer semantics version reserves for the server. Such znodes can exist because
 * clients may write to those paths until the ensemble upgrades to that version.
 */
public final class ReservedPaths {
    private ReservedPaths() {}

    /** Returns the first existing znode that an upgrade to {@code next} would reserve, or null. */
    public static @Nullable String findConflict(ZnodeTree tree, int current, int next) {
        if (Rule.RESERVED_PATHS.holdsAt(current) || !Rule.RESERVED_PATHS.holdsAt(next)) {
            return null;
        }
        if (tree.get(Users.PATH) != null) {
            return Users.PATH;
        }
        return tree.get(MemberList.PATH) != null ? MemberList.PATH : null;
    }

    /** Returns the message that explains why the znode blocks the upgrade. */
    public static String conflictMessage(String conflict) {
        boolean users = conflict.equals(Users.PATH);
        return conflict + " already exists, but semantics version "
                + Rule.RESERVED_PATHS.since() + " reserves that path for the "
                + (users ? "user accounts" : "member list") + ": delete it first, including its subtree";
    }
}
