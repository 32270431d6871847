package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether the writer of one transaction may do what it wants. Where access control lists are not enforced, nothing is
 * refused for them, and {@link #denied} says what would be.
 */
public final class PlanAccess {
    /** Nobody's write: what the ensemble does by itself. */
    static final PlanAccess FREE = new PlanAccess(List.of(Identity.SUPER), true, false);

    /** Everybody reads it, and the ensemble alone writes it: clients of ZooKeeper connect to what it says. */
    public static final String CONFIG = "/zookeeper/config";

    private static final List<Acl> READ_ONLY = List.of(new Acl(Acl.READ, Identity.ANYONE));

    private final List<Identity> writer;
    private final boolean enforced;
    private final boolean configClosed;

    /** What was done and is to be refused once lists are enforced; null for nothing. The first of several. */
    private @Nullable String denied;

    /**
     * @param writer everything that was proved of whoever writes
     * @param enforced whether lists count
     * @param configClosed whether {@link #CONFIG} is closed to clients in any case
     */
    public PlanAccess(List<Identity> writer, boolean enforced, boolean configClosed) {
        this.writer = writer;
        this.enforced = enforced;
        this.configClosed = configClosed;
    }

    /** As the end of a log line, such as {@code WRITE on /a}; null when everything was allowed. */
    public @Nullable String denied() {
        return denied;
    }

    /**
     * Why an operation is refused, in words; null when it is not.
     *
     * @param path of the znode whose list decides
     */
    @Nullable String whyNot(Operation operation, String path, @Nullable List<Acl> acl) {
        return whyNot(operation.permission(), path, acl);
    }

    /** Likewise, for whatever needs that permission. */
    @Nullable String whyNot(int permission, String path, @Nullable List<Acl> acl) {
        boolean config = configClosed && path.equals(CONFIG);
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

    /** Whether the list gives that permission, enforced or not. */
    boolean isListed(int permission, @Nullable List<Acl> acl) {
        return AccessRules.allow(acl, permission, writer);
    }

    /** Whether a refusal may say what a quota counts: also znodes that few may read. */
    boolean mayLimit(@Nullable List<Acl> acl) {
        return AccessRules.allow(acl, Acl.ADMIN, writer, enforced);
    }

    /** Whether a refusal may say what is there. */
    boolean mayRead(@Nullable List<Acl> acl) {
        return AccessRules.allow(acl, Acl.READ, writer, enforced);
    }
}
