package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.ReadRequest;
import io.fluxkeeper.core.protocol.StrangersText;
import io.fluxkeeper.core.tree.Standing;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * While access control lists are not enforced: tells the host what they would refuse to this peer's clients, or hide
 * from them, so that an operator knows it before switching them on.
 */
final class AccessTrial {
    /** So many refusals are told apart by client, permission and path; further ones count, and are told as known. */
    static final int TOLD_MAX = 1_000;

    /** Of each identity of a client. */
    private static final int LOGGED_CHARACTERS_MAX = 100;

    private final ReplicaContext context;
    private final Set<String> told = new HashSet<>();

    AccessTrial(ReplicaContext context) {
        this.context = context;
    }

    /** A client is about to be shown a znode. */
    void read(ReadRequest request, List<Identity> who) {
        if (request instanceof ClientRequest.MultiRead several) {
            several.reads().forEach(each -> read(each.alone(), who));
            return;
        }
        ZnodePath path = request.subject();
        if (path == null || !context.state.tree().hasAcls() || context.state.enforcesAcls()) {
            return; // nearly always
        }
        check(path.value(), request.permission(), who);
        String used = QuotaPaths.usedIn(path.value());
        if (used != null) {
            check(used, Acl.ADMIN, who);
        }
        if (request instanceof ClientRequest.ListChildren list) {
            listed(list, who);
        }
    }

    /** Of a child that its client may not read, a list would have the name alone. */
    private void listed(ClientRequest.ListChildren list, List<Identity> who) {
        ZnodeTree tree = context.state.tree();
        if (tree.get(list.path().value()) == null) {
            return;
        }
        int limit = Objects.requireNonNullElse(list.limit(), ClientRequest.CHILDREN_LIMIT_MAX);
        int bytesMax = context.config.bounds().replyBytesMax();
        for (String name : tree.children(list.path().value(), list.after(), limit, bytesMax)
                .names()) {
            check(list.path().child(name).value(), Acl.READ, who);
        }
    }

    /** A client begins to watch a znode, which may not change for as long as the trial lasts. */
    void watches(String path, List<Identity> who) {
        if (!context.state.enforcesAcls()) {
            check(path, Acl.READ, who);
        }
    }

    private void check(String path, int permission, List<Identity> who) {
        ZnodeTree tree = context.state.tree();
        Znode znode = tree.get(path);
        if (znode != null
                && !Users.isWithin(path)
                && !AccessRules.allow(znode.acl(), permission, Standing.of(who, tree))) {
            denied((permission == Acl.ADMIN ? "ADMIN on " : "READ on ") + path, who);
        }
    }

    /** A client is told of a znode, or of its change, that it could not read. */
    void shown(String path, List<Identity> who) {
        denied("READ on " + path, who);
    }

    /** A write has passed its checks. */
    void checked(WriteChecks checks, List<Identity> who) {
        String path = checks.invalidOnceEnforced();
        if (path != null) {
            denied("an invalid ACL for " + path, who);
        }
    }

    /** A client lacked that permission, and got what it wanted. */
    void denied(String what, List<Identity> who) {
        String client = who.stream()
                .map(Identity::withoutSecret)
                .map(identity -> StrangersText.safe(identity.scheme() + ":" + identity.id(), LOGGED_CHARACTERS_MAX))
                .collect(Collectors.joining(", "));
        boolean first = told.size() < TOLD_MAX && told.add(client + " " + what);
        context.output.wouldRefuse(client, what, first);
    }
}
