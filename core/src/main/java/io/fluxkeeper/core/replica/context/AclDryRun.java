package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.ReadRequest;
import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.tree.EffectiveIdentities;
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
 * Dry run for ACLs. While ACLs are not enforced, reports the requests that enforcement would deny and the znodes that
 * it would hide, so that an operator can see the effect before enabling it.
 */
public final class AclDryRun {
    /**
     * The maximum number of distinct denials (by client, permission and path) to remember. Once the limit is reached,
     * further denials are still reported, but are no longer flagged as first occurrences.
     */
    static final int REPORTED_MAX = 1_000;

    /** Each client identity is truncated to this many characters in the log. */
    private static final int LOGGED_CHARACTERS_MAX = 100;

    private final ReplicaContext context;
    private final Set<String> reported = new HashSet<>();

    AclDryRun(ReplicaContext context) {
        this.context = context;
    }

    /** Reports the read if ACL enforcement would deny it. Called just before the read is answered. */
    public void checkRead(ReadRequest request, List<Identity> identities) {
        if (request instanceof ClientRequest.MultiRead several) {
            several.reads().forEach(each -> checkRead(each.alone(), identities));
            return;
        }
        ZnodePath path = request.subject();
        if (path == null || !context.state.tree().hasAcls() || context.state.enforcesAcls()) {
            return; // the common case: ACL enforcement would change nothing
        }
        check(path.value(), request.permission(), identities);
        String used = QuotaPaths.usedIn(path.value());
        if (used != null) {
            check(used, Acl.ADMIN, identities);
        }
        if (request instanceof ClientRequest.ListChildren list) {
            checkListing(list, identities);
        }
    }

    /**
     * Checks READ permission on each listed child. With ACLs enforced, the listing would omit the data and stat of each
     * child that the client may not read, and show only that child's name.
     */
    private void checkListing(ClientRequest.ListChildren list, List<Identity> identities) {
        ZnodeTree tree = context.state.tree();
        if (tree.get(list.path().value()) == null) {
            return;
        }
        int limit = Objects.requireNonNullElse(list.limit(), ClientRequest.CHILDREN_LIMIT_MAX);
        int bytesMax = context.config.bounds().replyBytesMax();
        for (String name : tree.children(list.path().value(), list.after(), limit, bytesMax)
                .names()) {
            check(list.path().child(name).value(), Acl.READ, identities);
        }
    }

    /**
     * Checks READ permission when a watch is registered. Checking only the watch's events would miss the denial if the
     * znode never changes during the dry run.
     */
    public void checkWatch(String path, List<Identity> identities) {
        if (!context.state.enforcesAcls()) {
            check(path, Acl.READ, identities);
        }
    }

    private void check(String path, int permission, List<Identity> identities) {
        ZnodeTree tree = context.state.tree();
        Znode znode = tree.get(path);
        if (znode != null
                && !Users.isWithin(path)
                && !AccessRules.allow(znode.acl(), permission, EffectiveIdentities.of(identities, tree))) {
            reportDenied((permission == Acl.ADMIN ? "ADMIN on " : "READ on ") + path, identities);
        }
    }

    /** Reports that a client was shown a znode, or a change to it, without having READ permission. */
    public void reportExposed(String path, List<Identity> identities) {
        reportDenied("READ on " + path, identities);
    }

    /** Reports that a request succeeded although its client lacked the permission. */
    public void reportDenied(String what, List<Identity> identities) {
        String client = identities.stream()
                .map(Identity::withoutSecret)
                .map(identity -> LogSanitizer.sanitize(identity.scheme() + ":" + identity.id(), LOGGED_CHARACTERS_MAX))
                .collect(Collectors.joining(", "));
        boolean first = reported.size() < REPORTED_MAX && reported.add(client + " " + what);
        context.output.wouldRefuse(client, what, first);
    }
}
