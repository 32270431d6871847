package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
            List<Acl> acl = Stream.of(
                            change.lastAcl(), since == null ? null : since.acl(), now == null ? null : now.acl())
                    .filter(Objects::nonNull)
                    .reduce(before, Acls::common);
            if (!Acls.isWithin(before, acl)) {
                narrowed.put(change.path(), acl);
            }
        }
    }

    ZnodeTraits traitsOf(ZnodePath znode, PastZnode then) {
        return new ZnodeTraits(
                narrowed.getOrDefault(znode, Acls.explicit(then.acl())), then.container(), then.ttlMillis());
    }
}
