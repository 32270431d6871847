package io.fluxkeeper.core.simulation.mutant;

import java.util.List;

/** Mutants of access control. */
final class AccessMutants {
    private static final String CHECKER = "permissions";
    private static final String PLAN = "tree/TreePlan";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "DELETE is asked of the znode itself",
                            CHECKER,
                            PLAN,
                            "parent == null ? null : checkAccess(delete, path, parentPath, parent.acl());",
                            "get(path) == null ? null : checkAccess(delete, path, path, get(path).acl());")
                    .whereAclsChange(),
            Mutant.of(
                            "the parent alone decides about a delete",
                            CHECKER,
                            "state/Execution",
                            "if (follows(Rule.PROTECTED_CHILDREN) && !parentDecides) {",
                            "if (parentDecides) {")
                    .whereAclsChange(),
            Mutant.of(
                            "a put creates open znodes",
                            CHECKER,
                            "state/Execution",
                            ".withInheritingPuts(follows(Rule.INHERITING_PUTS))",
                            "")
                    .whereAclsChange(),
            Mutant.of(
                            "a create without an ACL is open",
                            CHECKER,
                            "replica/write/WriteChecks",
                            "return zooKeeperClient ? create : create.inheriting();",
                            "return create;")
                    .whereAclsChange(),
            Mutant.of(
                            "the version comes before the permission",
                            CHECKER,
                            PLAN,
                            "        refused = refused == null ? checkVersion(path, znode, set.version()) : refused;",
                            "        Refused other = checkVersion(path, znode, set.version());\n"
                                    + "        refused = other == null ? refused : other;")
                    .whereAclsChange(),
            Mutant.of(
                            "only the first operation of a multi needs permission",
                            CHECKER,
                            PLAN,
                            "            Refused refused = operations.get(i).handledBy(PLANNER, this);",
                            "            access = i == 0 ? access : WriteAuthorizer.UNRESTRICTED;\n"
                                    + "            Refused refused = operations.get(i).handledBy(PLANNER, this);")
                    .whereAclsChange(),
            Mutant.of(
                            "earlier changes are shown to all",
                            "watch events, exact state, watch before data",
                            "watch/CatchUp",
                            "if (!subscription.aclFilter.isLimited()) {",
                            "if (block.type().event() != null) {")
                    .whereAclsChange(),
            Mutant.of(
                            "streams check no ACL but the one in the change",
                            "watch events, exact state, state shown, watch before data",
                            "watch/Visibility",
                            "int denied = acls.firstDenied(top, aclFilter::allows);",
                            "int denied = PathAcls.NONE;")
                    .whereAclsChange(),
            Mutant.of(
                            "a read needs no permission",
                            "permissions, reads",
                            "state/StateMachine",
                            "ServerReply denied = path == null ? null : checkRead(path, request.permission(), identities);",
                            "ServerReply denied = null;")
                    .whereAclsChange(),
            Mutant.of(
                            "a znode expires although it was set",
                            "defect, replica invariant, permissions, equal digests, reads, watch events, exact state",
                            PLAN,
                            " || expiresAt != expiry.atMillis() || expiresAt > timeMillis",
                            "")
                    .whereAclsChange());

    private AccessMutants() {}
}
