package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Extra permission checks for writes under {@code /zookeeper}, where ACLs are usually open. No quota covers that
 * subtree, so a client could evade its quota by storing data there. A client may therefore add data there only if its
 * permissions already let it bypass quotas, such as CREATE on the root.
 */
final class SystemPathAuthorizer {
    private static final String TOP = "/zookeeper";
    private static final String ROOT = "/";

    private final TreePlan plan;
    private final WriteAuthorizer access;

    SystemPathAuthorizer(TreePlan plan, WriteAuthorizer access) {
        this.plan = plan;
        this.access = access;
    }

    /** Whether the path is {@code /zookeeper} or below it. */
    static boolean appliesTo(String path) {
        return path.startsWith(TOP) && (path.length() == TOP.length() || path.charAt(TOP.length()) == '/');
    }

    /** Returns the rejection message for a write under {@code /zookeeper}, or null if the write is allowed. */
    @Nullable String check(Operation operation, String path) {
        String limited = QuotaPaths.limitedBy(path);
        String why = limited == null ? null : checkAdmin(limited);
        boolean adds = operation instanceof Operation.Create || operation instanceof Operation.SetData;
        if (why != null || !adds || path.equals(MemberList.PATH) || access.isGranted(Acl.CREATE, aclOf(ROOT))) {
            return why;
        }
        return QuotaPaths.isBelowTop(path)
                ? checkQuotaWrite(operation, path)
                : access.checkPermission(Acl.CREATE, ROOT, aclOf(ROOT));
    }

    /**
     * Checks a write below {@link QuotaPaths#TOP}, where each znode describes the quota of some path. The writer needs
     * ADMIN on that path, and on each of the path's ancestors that has a quota.
     */
    private @Nullable String checkQuotaWrite(Operation operation, String path) {
        String subject = subjectOf(path);
        boolean intermediate = isEmpty(operation, path) && plan.get(path.substring(QuotaPaths.TOP.length())) != null;
        String why = intermediate && QuotaPaths.canHaveQuota(subject) ? null : checkAdmin(subject);
        for (String at = ZnodeTree.parentOf(subject); why == null && !at.equals(ROOT); at = ZnodeTree.parentOf(at)) {
            why = plan.get(QuotaPaths.limits(at)) == null ? null : checkAdmin(at);
        }
        return why;
    }

    /** Maps a znode below {@link QuotaPaths#TOP} to the path that its quota applies to. */
    private static String subjectOf(String path) {
        String subject = QuotaPaths.isLimits(path) ? QuotaPaths.limitedBy(path) : QuotaPaths.usedIn(path);
        return subject == null ? path.substring(QuotaPaths.TOP.length()) : subject;
    }

    /** Whether the operation creates this path with no data and no sequence suffix. */
    private static boolean isEmpty(Operation operation, String path) {
        return operation instanceof Operation.Create create
                && (!path.equals(create.path()) // the operation is creating a missing parent
                        || !create.mode().isSequential() && (create.data() == null || create.data().length == 0));
    }

    /**
     * Checks that the writer may set a quota on the path, which requires ADMIN on the znode at that path. If the znode
     * does not exist, the ACL of its nearest existing ancestor applies.
     */
    private @Nullable String checkAdmin(String limited) {
        String existing = QuotaPaths.canHaveQuota(limited) ? plan.nearest(limited) : ROOT;
        return access.checkPermission(Acl.ADMIN, existing, aclOf(existing));
    }

    private @Nullable List<Acl> aclOf(String path) {
        Znode znode = plan.get(path);
        return znode == null ? null : znode.acl();
    }
}
