package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Keeps a copy of the past from giving anybody a permission that has been taken away since. */
final class PastAcls {
    /** The ACLs that are stricter than they were. */
    private final Map<ZnodePath, List<Acl>> narrowed = new HashMap<>();

    private PastAcls() {}

    static Mono<PastAcls> of(PastTree past, ZnodePath top) {
        return past.diff(top.value()).collect(PastAcls::new, PastAcls::add);
    }

    private void add(PastEntry change) {
        PastZnode then = change.then();
        PastZnode now = change.now();
        if (then != null) {
            List<Acl> before = Acls.explicit(then.acl());
            PastEntry.Since since = change.since();
            // After two changes, the ACL in between is unknown. It may have closed the znode for its old value.
            int highest = Math.max(
                    since == null ? 0 : since.aversion(),
                    now == null ? 0 : now.stat().aversion());
            boolean unknown = highest - then.stat().aversion() > 1;
            List<Acl> acl = unknown
                    ? CopiedAcls.NOBODY
                    : common(
                            common(before, Acls.explicit(change.lastAcl())),
                            Acls.explicit(now == null ? null : now.acl()));
            if (!acl.equals(before)) {
                narrowed.put(change.path(), acl);
            }
        }
    }

    /** Returns the permissions that both ACLs grant. */
    private static List<Acl> common(List<Acl> one, List<Acl> other) {
        if (one.equals(other)) {
            return one;
        }
        List<Acl> both = one.stream()
                .flatMap(mine -> other.stream().flatMap(theirs -> common(mine, theirs)))
                .filter(entry -> entry.permissions() != 0)
                .distinct()
                .toList();
        return both.isEmpty() ? CopiedAcls.NOBODY : both;
    }

    private static Stream<Acl> common(Acl one, Acl other) {
        int permissions = one.permissions() & other.permissions();
        if (one.identity().equals(Identity.ANYONE)) {
            return Stream.of(new Acl(permissions, other.identity()));
        }
        return other.identity().equals(Identity.ANYONE) || other.identity().equals(one.identity())
                ? Stream.of(new Acl(permissions, one.identity()))
                : Stream.empty();
    }

    ZnodeTraits traitsOf(ZnodePath znode, PastZnode then) {
        return new ZnodeTraits(
                narrowed.getOrDefault(znode, Acls.explicit(then.acl())), then.container(), then.ttlMillis());
    }
}
