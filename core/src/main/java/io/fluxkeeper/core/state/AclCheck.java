package io.fluxkeeper.core.state;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code acl.check}: finds the typing errors that would lock out a znode's owner. Writes do not make these checks, because a program
 * may set an ACL before its users exist.
 */
record AclCheck(StateMachine state, ClientRequest.CheckAcl request, List<Identity> caller) {
    private static final Pattern NAME_AND_SHA1 = Pattern.compile("[^:]*:[A-Za-z0-9+/]{27}=");

    ServerReply reply() {
        List<List<Acl>> onPath = aclsOnPath();
        boolean namesUser = request.acl().stream()
                .anyMatch(entry -> entry.identity().scheme().equals(Users.SCHEME));
        // A client that could not set this ACL must not learn which users exist.
        if (namesUser
                && onPath.stream()
                        .noneMatch(
                                acl -> AccessRules.allow(acl, Acl.CREATE | Acl.ADMIN, caller, state.enforcesAcls()))) {
            return refusal(
                    ErrorCode.NO_AUTH,
                    "permission denied: setting an ACL needs ADMIN on the znode, or CREATE on its parent");
        }
        List<Acl> resolved = Acls.resolved(request.acl(), caller);
        for (Acl entry : resolved) {
            Identity who = entry.identity();
            String name = Acls.digestName(who);
            if (who.scheme().equals(Users.SCHEME) && state.tree().get(Users.pathOf(who.id())) == null) {
                return refusal(
                        ErrorCode.INVALID_ACL,
                        "there is no user " + who.id()
                                + "; correct the name, or have an operator run 'users add' first");
            }
            String mistake = name == null ? null : digestMistake(entry, name, resolved, onPath);
            if (mistake != null) {
                return refusal(ErrorCode.INVALID_ACL, mistake);
            }
        }
        return new ServerReply.AclChecked(state.applied(), resolved);
    }

    private @Nullable String digestMistake(Acl entry, String name, List<Acl> resolved, List<List<Acl>> onPath) {
        if (!NAME_AND_SHA1.matcher(entry.identity().id()).matches()) {
            return "digest:" + name
                    + " must be followed by the Base64 SHA-1 hash of NAME:PASSWORD; auth::cdrwa stands for your own";
        }
        if (AccessRules.isSuper(caller) || named(name, caller).isEmpty()) {
            return null;
        }
        if (!AccessRules.allow(resolved, Acl.ADMIN, caller) && !caller.contains(entry.identity())) {
            return "the hash of digest:" + name
                    + " is not that of your password, so this ACL would lock you out; to change the"
                    + " password, set an ACL with both hashes, and then remove the old one";
        }
        if (request.acl().contains(entry)) {
            return null;
        }
        List<Identity> known = onPath.reversed().stream()
                .map(acl -> named(name, acl.stream().map(Acl::identity).toList()))
                .filter(digests -> !digests.isEmpty())
                .findFirst()
                .orElse(caller);
        return known.stream().anyMatch(caller::contains)
                ? null
                : "your password is not the one that ACLs on this path have for digest:" + name
                        + "; correct it, or write the hash instead of auth:";
    }

    private static List<Identity> named(String name, List<Identity> identities) {
        return identities.stream()
                .filter(who -> name.equals(Acls.digestName(who)))
                .toList();
    }

    /** Returns the ACLs of the existing znodes from the root down to the path. */
    private List<List<Acl>> aclsOnPath() {
        String path = request.path().value();
        List<List<Acl>> acls = new ArrayList<>();
        Znode znode = state.tree().get("/");
        for (int end = 0; znode != null; ) {
            acls.add(Acls.explicit(znode.acl()));
            if (end == path.length()) {
                break;
            }
            int slash = path.indexOf('/', end + 1);
            end = slash < 0 ? path.length() : slash;
            znode = state.tree().get(path.substring(0, end));
        }
        return acls;
    }

    private ServerReply refusal(ErrorCode code, String message) {
        return ServerReply.Refused.at(state.applied(), code, request.path().value(), message);
    }
}
