package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a copy carries besides a znode's data: its ACL and its kind.
 *
 * @param acl has an explicit entry if the znode is open
 */
record ZnodeTraits(
        List<Acl> acl, boolean container, @Nullable Long ttlMillis) {
    static ZnodeTraits of(ServerReply.Access access) {
        return new ZnodeTraits(Acls.explicit(access.acl()), access.container(), access.ttlMillis());
    }

    static ZnodeTraits of(PastZnode then) {
        return new ZnodeTraits(Acls.explicit(then.acl()), then.container(), then.ttlMillis());
    }

    CreateMode mode() {
        return container ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
    }
}
