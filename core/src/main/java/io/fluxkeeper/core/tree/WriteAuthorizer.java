package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of one transaction's writer. While ACLs are not enforced, violations are allowed, and
 * {@link #denied} reports the first one.
 */
public final class WriteAuthorizer {
    /** Allows everything. Used for writes that the ensemble makes itself. */
    static final WriteAuthorizer UNRESTRICTED = new WriteAuthorizer(List.of(Identity.SUPER), true, false);

    /**
     * The path of the znode that lists the servers. Everyone may read it, but only the ensemble may write it: ZooKeeper
     * clients connect to the addresses listed there, so a writer could redirect them.
     */
    public static final String CONFIG = "/zookeeper/config";

    private static final List<Acl> READ_ONLY = List.of(new Acl(Acl.READ, Identity.ANYONE));

    private final List<Identity> writer;
    private final boolean enforced;
    private final boolean configReadOnly;

    /** The first violation that was allowed only because ACLs are not enforced; null if there was none. */
    private @Nullable String denied;

    /**
     * @param writer the authenticated identities of the writer
     * @param enforced whether ACLs are enforced
     * @param configReadOnly whether {@link #CONFIG} is read-only for clients even if ACLs are not enforced
     */
    public WriteAuthorizer(List<Identity> writer, boolean enforced, boolean configReadOnly) {
        this.writer = writer;
        this.enforced = enforced;
        this.configReadOnly = configReadOnly;
    }

    /**
     * Describes the first missing permission that was ignored because ACLs are not enforced, such as {@code WRITE on
     * /a}; null if there was none. Used for logging.
     */
    public @Nullable String denied() {
        return denied;
    }

    /**
     * Returns the rejection message for an operation, or null if the operation is allowed.
     *
     * @param path the znode whose ACL applies
     */
    @Nullable String checkPermission(Operation operation, String path, @Nullable List<Acl> acl) {
        return checkPermission(operation.permission(), path, acl);
    }

    /** Returns the rejection message if the writer lacks the permission, or null. */
    @Nullable String checkPermission(int permission, String path, @Nullable List<Acl> acl) {
        boolean config = configReadOnly && path.equals(CONFIG);
        if (acl == null && !config || AccessRules.allow(config ? READ_ONLY : acl, permission, writer)) {
            return null;
        }
        String needed = Acl.nameOf(permission) + " on " + path;
        if (!config && AccessRules.allow(acl, permission, writer, enforced)) {
            denied = denied == null ? needed : denied;
            return null;
        }
        return "this needs the permission " + needed + ", which the ACL there does not give";
    }

    /** Returns the rejection message if a znode's own ACL forbids its deletion, or null. With ADMIN, the writer could grant itself DELETE. */
    @Nullable String checkDeletion(String path, @Nullable List<Acl> acl) {
        return isGranted(Acl.ADMIN, acl) ? null : checkPermission(Acl.DELETE, path, acl);
    }

    /** Whether the ACL grants the permission, regardless of whether ACLs are enforced. */
    boolean isGranted(int permission, @Nullable List<Acl> acl) {
        return AccessRules.allow(acl, permission, writer);
    }

    /**
     * Whether a rejection may tell the writer the quota usage. The writer needs ADMIN for this, because the usage also
     * counts znodes that the writer may not read.
     */
    boolean maySeeQuotaUsage(@Nullable List<Acl> acl) {
        return AccessRules.allow(acl, Acl.ADMIN, writer, enforced);
    }

    /** Whether a rejection may reveal details of a znode with this ACL. */
    boolean mayRead(@Nullable List<Acl> acl) {
        return AccessRules.allow(acl, Acl.READ, writer, enforced);
    }
}
