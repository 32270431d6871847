package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.inspect.ZnodeLister;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Lists znodes through a client, and so within that client's ACLs. */
record ClientLister(FluxkeeperClient client) implements ZnodeLister {
    @Override
    public Mono<ServerReply.Listed> list(ZnodePath parent, @Nullable String after, int limit, boolean data) {
        return client.raw().listPage(new ChildrenSpec(parent, after, limit, false, Freshness.local()), data);
    }

    @Override
    public boolean isMissing(Throwable failure) {
        return failure instanceof NoNodeException;
    }

    @Override
    public boolean isDenied(Throwable failure) {
        return failure instanceof RefusedException refused && refused.code() == ErrorCode.NO_AUTH;
    }
}
