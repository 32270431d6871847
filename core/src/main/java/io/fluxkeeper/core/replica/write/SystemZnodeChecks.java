package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.OperatorPolicy.Action;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Users;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Determines which administrative action an operation at or below {@code /zookeeper} performs. */
final class SystemZnodeChecks {
    private static final String TOP = "/zookeeper";

    private SystemZnodeChecks() {}

    /** Returns the administrative action that the operation performs; null if only ACLs restrict the operation. */
    static @Nullable Action actionOf(Operation operation, StateMachine state, List<Identity> identities) {
        String path = operation.target();
        if (!isAtOrBelow(path, TOP)) {
            return null;
        }
        if (Users.isWithin(path)) {
            return Action.ACCESS_USERS;
        }
        if (operation instanceof Operation.Check || failsOnBuiltInZnode(operation)) {
            return null;
        }
        if (isAtOrBelow(path, WriteAuthorizer.CONFIG) && changesConfig(operation)) {
            return Action.WRITE_CONFIG;
        }
        if (path.equals(MemberList.PATH)) {
            return Action.CHANGE_MEMBERS;
        }
        return QuotaPaths.isBelowTop(path) && managesOwnQuota(operation, state, identities)
                ? null
                : Action.WRITE_SYSTEM_ZNODES;
    }

    private static boolean isAtOrBelow(String path, String top) {
        return path.startsWith(top) && (path.length() == top.length() || path.charAt(top.length()) == '/');
    }

    /**
     * Whether the operation creates or deletes a built-in znode. Such an operation always fails, so it needs no
     * permission check. A permission check would even break clients that create each parent of a path in turn: they
     * expect {@code NODE_EXISTS} for an existing parent, not a permission error.
     */
    private static boolean failsOnBuiltInZnode(Operation operation) {
        boolean sequential =
                operation instanceof Operation.Create create && create.mode().isSequential();
        return changesParent(operation) && !sequential && ZnodeTree.BUILT_IN.contains(operation.target());
    }

    private static boolean changesConfig(Operation operation) {
        return changesParent(operation) != operation.target().equals(WriteAuthorizer.CONFIG);
    }

    private static boolean changesParent(Operation operation) {
        return operation.permission() == Acl.CREATE || operation.permission() == Acl.DELETE;
    }

    /**
     * Whether the client may perform this step of setting or removing a quota. The client needs ADMIN permission on the
     * znode that the quota limits. Several quotas can share the same parent znodes, so no client may give those parents
     * an ACL, an ephemeral owner or a TTL.
     */
    private static boolean managesOwnQuota(Operation operation, StateMachine state, List<Identity> identities) {
        if (operation instanceof Operation.SetAcl || !OperatorPolicy.isOpen(operation.newAcl())) {
            return false;
        }
        String path = operation.target();
        String limited = QuotaPaths.isLimits(path) ? QuotaPaths.limitedBy(path) : QuotaPaths.usedIn(path);
        boolean emptyCreate = false;
        if (operation instanceof Operation.Create create) {
            if (create.mode() != CreateMode.PERSISTENT || create.ttl() != null) {
                return false;
            }
            emptyCreate = create.data() == null || create.data().length == 0;
        }
        if (limited == null && (emptyCreate || operation instanceof Operation.Delete)) {
            return true; // the operation creates or deletes an intermediate znode of a quota path
        }
        String subject = limited == null ? path.substring(QuotaPaths.TOP.length()) : limited;
        List<Identity> current = EffectiveIdentities.of(identities, state.tree());
        return AccessRules.allow(nearest(state.tree(), subject).acl(), Acl.ADMIN, current, state.enforcesAcls());
    }

    /**
     * Returns the znode at the path, or its nearest existing ancestor. Walks down from the root, so that a deep path
     * that does not exist costs little.
     */
    private static Znode nearest(ZnodeTree tree, String path) {
        Znode nearest = Objects.requireNonNull(tree.get("/"));
        int end = 0;
        while (end < path.length()) {
            int slash = path.indexOf('/', end + 1);
            end = slash < 0 ? path.length() : slash;
            Znode next = tree.get(path.substring(0, end));
            if (next == null) {
                break;
            }
            nearest = next;
        }
        return nearest;
    }
}
