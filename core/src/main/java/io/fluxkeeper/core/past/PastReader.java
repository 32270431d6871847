package io.fluxkeeper.core.past;

import io.fluxkeeper.core.tree.Ancestry;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client that reads the past.
 *
 * @param identities its identities that are still valid
 */
public record PastReader(List<Identity> identities, boolean aclsEnforced) {
    public boolean isUnrestricted() {
        return !aclsEnforced || AccessRules.isSuper(identities);
    }

    public boolean may(int permission, Znode znode) {
        return allows(permission, znode.acl());
    }

    boolean allows(int permission, @Nullable List<Acl> acl) {
        return AccessRules.allow(acl, permission, identities, aclsEnforced);
    }

    /** Whether the client may read every current znode from {@code top} down to the path. */
    public boolean mayReadAlong(ZnodeTree tree, String top, String path) {
        List<List<Acl>> acls = new ArrayList<>();
        Ancestry.forEachAcl(tree, path, (acl, length) -> {
            if (length >= top.length()) {
                acls.add(acl);
            }
        });
        return acls.stream().allMatch(acl -> allows(Acl.READ, acl));
    }
}
