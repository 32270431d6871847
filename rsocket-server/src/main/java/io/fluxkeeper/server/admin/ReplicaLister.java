package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.inspect.ZnodeLister;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Lists znodes at the local replica, as an operator.
 *
 * @param childrenMax a listing fails if its znode has more children than this
 */
record ReplicaLister(AdminQuery adminQuery, int childrenMax) implements ZnodeLister {
    @Override
    public Mono<ServerReply.Listed> list(ZnodePath parent, @Nullable String after, int limit, boolean data) {
        return adminQuery
                .submit(new ClientRequest.ListChildren(parent, after, limit, data, ReadStamp.NONE))
                .cast(ServerReply.Listed.class)
                .flatMap(page -> page.stat().numChildren() > childrenMax
                        ? Mono.error(new AdminRequestException(parent + " has more than " + childrenMax
                                + " children, too many for the admin port to scan;"
                                + " if this znode is a lock, run `fluxkeeper holders`"))
                        : Mono.just(page));
    }

    @Override
    public boolean isMissing(Throwable failure) {
        return AdminRequestException.having(HttpResponseStatus.NOT_FOUND).test(failure);
    }

    @Override
    public boolean isDenied(Throwable failure) {
        return AdminRequestException.having(HttpResponseStatus.FORBIDDEN).test(failure);
    }
}
