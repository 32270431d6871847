package io.fluxkeeper.core.revert;

import static io.fluxkeeper.core.znode.Acls.explicit;
import static io.fluxkeeper.core.znode.Acls.isWithin;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the ACL of a reverted znode, so that the revert gives nobody a permission that was taken away. */
final class RestoredAcl {
    private static final List<Acl> OPEN = List.of(Acl.OPEN);

    private RestoredAcl() {}

    /**
     * Returns the strictest of the ACLs that the path had then, had when the znode was deleted, and has now.
     *
     * @param then the znode to restore
     * @return null if each of them grants something that another does not
     */
    static @Nullable List<Acl> strictest(PastEntry entry, PastZnode then) {
        PastZnode now = entry.now();
        List<List<Acl>> all =
                List.of(explicit(then.acl()), explicit(now == null ? null : now.acl()), explicit(entry.lastAcl()));
        return all.stream()
                .filter(acl -> all.stream().allMatch(other -> isWithin(acl, other)))
                .findFirst()
                .orElse(null);
    }

    /** Whether both have the same entries, in any order. */
    static boolean isSame(@Nullable List<Acl> acl, @Nullable List<Acl> other) {
        return Set.copyOf(explicit(acl)).equals(Set.copyOf(explicit(other)));
    }

    /** The inverse of {@link Acls#explicit}, for a change of the ACL. A create must name the open ACL, or it would inherit. */
    static @Nullable List<Acl> forRequest(List<Acl> acl) {
        return acl.equals(OPEN) ? null : acl;
    }

    /**
     * Lets the operations that create a znode also raise its counter, which needs ADMIN. The creator chooses the ACL, and the same
     * transaction revokes the extra entry, so no other client can use it.
     */
    static List<Operation> withTemporaryAdmin(List<Operation> creation) {
        if (!(creation.get(creation.size() - 1) instanceof RecipeOperation.Sequence counter)) {
            return creation;
        }
        Operation.Create create = (Operation.Create) creation.get(0);
        List<Acl> acl = explicit(create.acl());
        List<Acl> wider = new ArrayList<>(acl);
        wider.add(new Acl(Acl.ADMIN, Identity.ANYONE));
        List<Operation> operations = new ArrayList<>(creation);
        operations.set(
                0,
                new Operation.Create(
                        create.path(), create.data(), create.mode(), wider, create.ttl(), create.options()));
        operations.add(new Operation.SetAcl(counter.path(), forRequest(acl), Operation.ANY_VERSION));
        return operations;
    }

    /** Whether the ACL has password digests, which a client without the ADMIN permission sees only masked. */
    static boolean hasDigests(List<Acl> acl) {
        return acl.stream().anyMatch(entry -> entry.identity().scheme().equals("digest"));
    }
}
