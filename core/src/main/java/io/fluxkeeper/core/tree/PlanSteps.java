package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The steps from which recipe operations are planned. A step that fails throws {@link Rejected}, and the plan is then
 * discarded. Recipes cannot be below {@code /zookeeper}, so only ACLs restrict them.
 */
record PlanSteps(TreePlan plan, ZnodeTree tree, WriteAuthorizer access, Zxid zxid, long timeMillis, SessionId session) {
    static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final transient Refused refused;

        Rejected(Refused refused) {
            super(refused.message(), null, false, false);
            this.refused = refused;
        }
    }

    Rejected reject(ErrorCode code, ZnodePath path, String message) {
        return new Rejected(Refused.at(zxid, code, path.value(), message));
    }

    private static void check(@Nullable Refused refused) {
        if (refused != null) {
            throw new Rejected(refused);
        }
    }

    @Nullable Znode get(ZnodePath path) {
        return plan.get(path.value());
    }

    Znode existing(ZnodePath path) {
        Znode znode = get(path);
        if (znode == null) {
            throw reject(ErrorCode.NO_NODE, path, path + " does not exist");
        }
        return znode;
    }

    /** Returns the znode, which must exist and give the writer the permission. */
    Znode require(int permission, ZnodePath path) {
        Znode znode = existing(path);
        String denied = access.checkPermission(permission, path.value(), znode.acl());
        if (denied != null) {
            throw reject(ErrorCode.NO_AUTH, path, denied);
        }
        return znode;
    }

    /** Requires that the znode's own ACL lets the writer delete it. */
    void requireDeletable(ZnodePath path) {
        check(plan.checkDeletion(path.value(), existing(path)));
    }

    void requireQuota(ZnodePath path, int count, int bytes) {
        check(plan.checkQuota(path.value(), count, bytes));
    }

    /** Returns the znode if it belongs to this session and the transaction {@code token} created it; otherwise null. */
    @Nullable Znode owned(ZnodePath path, Zxid token) {
        Znode znode = get(path);
        return znode != null
                        && znode.isEphemeral()
                        && znode.ephemeralOwner == session.value()
                        && znode.czxid == token.value()
                ? znode
                : null;
    }

    Znode persistent(byte @Nullable [] data, @Nullable List<Acl> acl) {
        return Znode.created(data, acl, zxid, timeMillis, CreateMode.PERSISTENT, null, session);
    }

    Znode ephemeral(byte @Nullable [] data) {
        return Znode.created(data, null, zxid, timeMillis, CreateMode.EPHEMERAL, null, session);
    }

    /** Returns the znode's next version, with the same data. */
    Znode touched(Znode znode) {
        return znode.withData(null, zxid, timeMillis).withContentOf(znode);
    }

    /** Creates the directory and its ancestors if they are missing. */
    Znode ensure(ZnodePath directory) {
        return ensure(directory, missing -> persistent(null, null));
    }

    Znode ensure(ZnodePath directory, Function<String, Znode> missing) {
        String last = directory.value();
        for (String at = plan.nearest(last); at.length() < last.length(); ) {
            int end = last.indexOf('/', at.length() + 1);
            at = end < 0 ? last : last.substring(0, end);
            if (!plan.countParent()) {
                throw reject(
                        ErrorCode.BAD_ARGUMENTS,
                        directory,
                        "a transaction must create at most " + TreePlan.PARENTS_MAX + " missing parents");
            }
            create(end < 0 ? directory : new ZnodePath(at), missing.apply(at));
        }
        return existing(directory);
    }

    /** Creates a znode under the usual rules. Data of blob size must be from this log entry. */
    OperationResult.Created create(ZnodePath path, Znode znode) {
        String parentPath = ZnodeTree.parentOf(path.value());
        Znode parent = checkedParent(parentPath, path, znode);
        requireQuota(path, 1, znode.dataLength());
        Znode stored = plan.toBlobIfLarge(path.value(), plan.withInheritedAcl(path, znode, parent));
        return plan.insert(path, stored, znode.data(), parentPath, parent);
    }

    /** Creates a znode regardless of quotas, with data that is not from this log entry. */
    OperationResult.Created insert(ZnodePath path, Znode znode) {
        String parentPath = ZnodeTree.parentOf(path.value());
        Znode parent = checkedParent(parentPath, path, znode);
        return plan.insert(path, plan.withInheritedAcl(path, znode, parent), null, parentPath, parent);
    }

    /** Creates a znode regardless of quotas and ACLs, and without inheriting an ACL. The path must be free, and its parent must be persistent. */
    void insertUnchecked(ZnodePath path, Znode znode) {
        ZnodePath parent = Objects.requireNonNull(path.parent());
        plan.insert(path, znode, null, parent.value(), existing(parent));
    }

    private Znode checkedParent(String parentPath, ZnodePath path, Znode znode) {
        Znode parent = plan.get(parentPath);
        if (parent == null) {
            throw reject(ErrorCode.NO_NODE, path, parentPath + " does not exist");
        }
        String denied = access.checkPermission(Acl.CREATE, parentPath, parent.acl());
        if (denied != null) {
            throw reject(ErrorCode.NO_AUTH, new ZnodePath(parentPath), denied);
        }
        if (get(path) != null) {
            throw reject(ErrorCode.NODE_EXISTS, path, path + " already exists");
        }
        check(parent.isEphemeral() ? plan.rejectEphemeralParent(path.value(), parentPath) : null);
        check(znode.isEphemeral() ? plan.checkEphemeral(path.value()) : null);
        return parent;
    }

    /** Deletes a znode if its directory allows that, and returns it. See also {@link #requireDeletable}. */
    Znode delete(ZnodePath directory, String name) {
        require(Acl.DELETE, directory);
        ZnodePath path = directory.child(name);
        Znode znode = existing(path);
        if (znode.numChildren() > 0) {
            throw reject(ErrorCode.NOT_EMPTY, path, path + " cannot be deleted: it has children");
        }
        plan.delete(path, znode);
        return znode;
    }

    /** Moves a znode with its data and ACL. A blob is not read: the new znode takes over the reference. */
    void move(ZnodePath directory, String name, ZnodePath target) {
        Znode znode = delete(directory, name);
        insert(target, persistent(null, znode.acl()).withContentOf(znode));
    }
}
