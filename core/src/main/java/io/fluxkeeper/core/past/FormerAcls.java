package io.fluxkeeper.core.past;

import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.PackedAcl;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ACLs that a directory has had, which show what was revoked after a descendant was deleted. */
final class FormerAcls {
    /** Further ACLs count as open to all, which errs towards keeping a descendant closed. */
    private static final int ACLS_MAX = 16;

    private static final int ENTRY_BYTES = 200;
    private static final List<Acl> OPEN = List.of(Acl.OPEN);

    private final Map<List<Acl>, Long> heldUpTo = new HashMap<>();

    /** Siblings tend to share an ACL. This lives for one page, during which the tree does not change. */
    private final Map<List<Acl>, Long> answers = new HashMap<>();

    void add(@Nullable List<Acl> acl, long replacedBy) {
        heldUpTo.merge(
                acl != null && (heldUpTo.size() < ACLS_MAX || heldUpTo.containsKey(acl)) ? acl : OPEN,
                replacedBy,
                Math::max);
    }

    /** The last transaction before which the directory granted something that the descendant does, and that it now denies; or 0. */
    long revokedAt(@Nullable List<Acl> descendant, @Nullable List<Acl> now) {
        return answers.computeIfAbsent(
                descendant == null ? OPEN : descendant,
                own -> heldUpTo.entrySet().stream()
                        .filter(former -> revokes(own, former.getKey(), now))
                        .mapToLong(Map.Entry::getValue)
                        .max()
                        .orElse(0));
    }

    private static boolean revokes(List<Acl> own, List<Acl> former, @Nullable List<Acl> now) {
        return Stream.concat(own.stream(), former.stream())
                .map(Acl::identity)
                .anyMatch(who -> (granted(own, who) & granted(former, who) & ~granted(now, who)) != 0);
    }

    /** The permissions that an ACL gives to the identity of an entry, which may be a whole network. */
    static int granted(@Nullable List<Acl> acl, Identity who) {
        int permissions = 0;
        for (int permission = 1; permission <= Acl.ALL; permission <<= 1) {
            permissions |= AccessRules.allow(acl, permission, List.of(who)) ? permission : 0;
        }
        return permissions;
    }

    /** The approximate heap size. */
    long bytes() {
        return heldUpTo.keySet().stream()
                .mapToLong(acl -> (long) ENTRY_BYTES + PackedAcl.encodedBytes(acl))
                .sum();
    }
}
