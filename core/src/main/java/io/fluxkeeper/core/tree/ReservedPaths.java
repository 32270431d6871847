package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.Users;
import org.jspecify.annotations.Nullable;

/** Paths that a semantics version reserves. Before that version, any client may have written to them. */
public final class ReservedPaths {
    private ReservedPaths() {}

    /** Returns the first existing znode that an upgrade to {@code next} would reserve, or null. */
    public static @Nullable String planted(ZnodeTree tree, int inForce, int next) {
        if (begins(SemanticsVersion.USERS, inForce, next) && tree.get(Users.PATH) != null) {
            return Users.PATH;
        }
        return begins(SemanticsVersion.MEMBERS, inForce, next) && tree.get(MemberList.PATH) != null
                ? MemberList.PATH
                : null;
    }

    private static boolean begins(int since, int inForce, int next) {
        return inForce < since && next >= since;
    }

    /** Returns the message that explains why the znode blocks the upgrade. It is stored in the reply table. */
    public static String inWords(String planted) {
        boolean users = planted.equals(Users.PATH);
        return planted + " exists, and from semantics version "
                + (users ? SemanticsVersion.USERS : SemanticsVersion.MEMBERS) + " on it holds the "
                + (users ? "users" : "members") + ": delete it first, with all that is below it";
    }
}
