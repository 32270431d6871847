package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a write in {@code /zookeeper} needs beside the lists there, which are open as a rule. No quota limits that part of the
 * tree, so only those add to it whom no quota could keep from filling the rest.
 */
final class ServiceWrites {
    private static final String TOP = "/zookeeper";
    private static final String ROOT = "/";

    private final TreePlan plan;
    private final PlanAccess access;

    ServiceWrites(TreePlan plan, PlanAccess access) {
        this.plan = plan;
        this.access = access;
    }

    /** Whether the path is {@code /zookeeper} or below it. */
    static boolean concern(String path) {
        return path.startsWith(TOP) && (path.length() == TOP.length() || path.charAt(TOP.length()) == '/');
    }

    /** Why a change there is refused, in words; null when it is not. */
    @Nullable String whyNot(Operation operation, String path) {
        String limited = QuotaPaths.limitedBy(path);
        String why = limited == null ? null : whyNotAdminister(limited);
        boolean adds = operation instanceof Operation.Create || operation instanceof Operation.SetData;
        if (why != null || !adds || path.equals(MemberList.PATH) || access.isListed(Acl.CREATE, aclOf(ROOT))) {
            return why;
        }
        return QuotaPaths.isBelowTop(path)
                ? whyNotForQuota(operation, path)
                : access.whyNot(Acl.CREATE, ROOT, aclOf(ROOT));
    }

    /** The znodes of a quota are for whoever may set it, and may lift all limits above it. */
    private @Nullable String whyNotForQuota(Operation operation, String path) {
        String subject = subjectOf(path);
        boolean onTheWay = isEmpty(operation, path) && plan.get(path.substring(QuotaPaths.TOP.length())) != null;
        String why = onTheWay && QuotaPaths.canHaveOne(subject) ? null : whyNotAdminister(subject);
        for (String at = ZnodeTree.parentOf(subject); why == null && !at.equals(ROOT); at = ZnodeTree.parentOf(at)) {
            why = plan.get(QuotaPaths.limits(at)) == null ? null : whyNotAdminister(at);
        }
        return why;
    }

    /** The path that a znode below {@link QuotaPaths#TOP} is about. */
    private static String subjectOf(String path) {
        String subject = QuotaPaths.isLimits(path) ? QuotaPaths.limitedBy(path) : QuotaPaths.usedIn(path);
        return subject == null ? path.substring(QuotaPaths.TOP.length()) : subject;
    }

    /** Whether it creates a znode of exactly that name, without data. */
    private static boolean isEmpty(Operation operation, String path) {
        return operation instanceof Operation.Create create
                && (!path.equals(create.path()) // a missing parent
                        || !create.mode().isSequential() && (create.data() == null || create.data().length == 0));
    }

    /** Limits are for those who may change the ACL of what they limit, or of the closest znode above while that is not there. */
    private @Nullable String whyNotAdminister(String limited) {
        String there = QuotaPaths.canHaveOne(limited) ? plan.nearest(limited) : ROOT;
        return access.whyNot(Acl.ADMIN, there, aclOf(there));
    }

    private @Nullable List<Acl> aclOf(String path) {
        Znode znode = plan.get(path);
        return znode == null ? null : znode.acl();
    }
}
