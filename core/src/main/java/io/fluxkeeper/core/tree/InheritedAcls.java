package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Derives a new znode's ACL from its parent's, by the rules of {@link CreateOption#INHERIT_ACL} and {@link CreateOption#CREATORS_ACL}. */
final class InheritedAcls {
    private InheritedAcls() {}

    static boolean isRequestedBy(Operation.Create create) {
        return create.acl() == null
                && (create.has(CreateOption.INHERIT_ACL) || create.has(CreateOption.CREATORS_ACL))
                && !SystemPathAuthorizer.appliesTo(create.path());
    }

    /** Returns the ACL of the znode that the operation creates, or of one of its missing parents. */
    static @Nullable List<Acl> of(Operation.Create create, Znode parent, boolean ephemeral) {
        return isRequestedBy(create)
                ? of(parent.acl(), create.has(CreateOption.CREATORS_ACL), ephemeral)
                : create.acl();
    }

    /** @param top whether the znode is a recipe's path, an ancestor of that path, or a persistent child of it */
    static @Nullable List<Acl> of(@Nullable List<Acl> parent, boolean top, boolean ephemeral) {
        if (parent == null) {
            return null;
        }
        int needed = top || ephemeral ? Acl.CREATE : Acl.CREATE | Acl.DELETE;
        int added = top ? Acl.ALL : Acl.WRITE;
        List<Acl> derived = new ArrayList<>(parent.size());
        for (Acl entry : parent) {
            derived.add(
                    (entry.permissions() & needed) == needed
                            ? new Acl(entry.permissions() | added, entry.identity())
                            : entry);
        }
        if (derived.contains(Acl.OPEN)) {
            return null;
        }
        for (int i = 0; top && i < parent.size(); i++) {
            Acl entry = parent.get(i);
            if ((entry.permissions() & Acl.ADMIN) == 0 && hasForeignDigest(parent, entry.identity())) {
                derived.set(i, new Acl(derived.get(i).permissions() & ~Acl.ADMIN, entry.identity()));
            }
        }
        return derived.equals(parent) ? parent : PackedAcl.forStorage(List.copyOf(derived));
    }

    /** ADMIN on a copy of such an ACL would reveal another user's password hash. */
    private static boolean hasForeignDigest(List<Acl> acl, Identity own) {
        return acl.stream().map(Acl::identity).anyMatch(other -> other.scheme().equals("digest") && !other.equals(own));
    }
}
